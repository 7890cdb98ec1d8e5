using Google.Protobuf;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Writes without a pause until a seal stops it. Some writes are then in the log behind the seal, and are refused.
/// A replay must refuse them again, although the seal has been lifted meanwhile.
/// </summary>
internal sealed class RacingWrites
{
    private const int WriterCount = 8;
    private const int FirstNumber = 200;

    private readonly LabWorker worker;
    private readonly Task<Point?[]> lastAcknowledged;

    /// <summary>Starts the writers, each of which updates one id of the origin.</summary>
    public RacingWrites(LabWorker worker, ulong epoch)
    {
        this.worker = worker;
        var numbers = Enumerable.Range(FirstNumber, WriterCount);
        lastAcknowledged = Task.WhenAll(numbers.Select(number => WriteAsync(SplitContents.GetId(number), epoch)));
    }

    /// <summary>Whether the origin has a version that was never acknowledged. Waits for the writers' end.</summary>
    public async Task<bool> IsRefusedWriteStoredAsync()
    {
        foreach (var (index, acknowledged) in (await lastAcknowledged).Index())
        {
            var stored = await worker.GetAsync(SplitList.OriginId, SplitContents.GetId(FirstNumber + index));
            if (stored?.Metadata != acknowledged?.Metadata)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Deletes the writers' ids, which the later steps know nothing of.</summary>
    public async Task DeleteAsync()
    {
        foreach (var number in Enumerable.Range(FirstNumber, WriterCount))
        {
            await worker.DeleteAsync(SplitList.OriginId, SplitContents.GetId(number));
        }
    }

    private async Task<Point?> WriteAsync(string id, ulong epoch)
    {
        Point? acknowledged = null;
        for (var version = 1; ; version++)
        {
            var point = Points.Create(id, Points.OnAxis(version));
            point.Metadata = ByteString.CopyFromUtf8($"version {version}");
            if (!await worker.TryHeldWriteAsync(SplitList.OriginId, epoch, point))
            {
                return acknowledged;
            }

            acknowledged = point;
        }
    }
}
