using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>Entries that a new leader has replaced must not reappear after a power failure.</summary>
public sealed class ReplacementTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SealPath => Path.Combine(folder.Path, "node-1", "log.seal");

    private string CheckpointPath => Path.Combine(folder.Path, "node-1", "wal", LogFiles.Checkpoint);

    public void Dispose() => folder.Dispose();

    // Copy the log's files right after the acknowledgement, because closing the log would write more.
    [Fact]
    public async Task Append_OverOtherEntries_TruncatesTheLogBeforeItReturns()
    {
        using var copy = new TestFolder();
        await using var opened = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First);
        await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1]);
        await AppendAsync(opened.Log, 2, [2, 2]);
        foreach (var file in Directory.EnumerateFiles(folder.Path, "*", SearchOption.AllDirectories)
            .Where(file => !Path.GetFileName(file).StartsWith("lock", StringComparison.Ordinal)))
        {
            var target = Path.Combine(copy.Path, Path.GetRelativePath(folder.Path, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }

        await using var reopened = await OpenedLog.OpenAsync(copy.Path, FeatureLevels.First);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 2, 2);
    }

    // The log writes the new entries first and its new end afterwards. The power fails between the two.
    [Fact]
    public async Task Open_AfterAPowerFailureDuringAReplacement_DoesNotRestoreReplacedEntries()
    {
        byte[] seal = [], checkpoint = [];
        await using (var opened = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First, CaptureSealAsync))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1]);
            checkpoint = await File.ReadAllBytesAsync(CheckpointPath);
            await AppendAsync(opened.Log, 2, [2, 2]);
        }

        await File.WriteAllBytesAsync(CheckpointPath, checkpoint);
        await File.WriteAllBytesAsync(SealPath, seal);

        await using (var reopened = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First))
        {
            (await reopened.ReadTermsAsync()).Should().Equal(1);
            await AppendAsync(reopened.Log, 2, [2, 2, 2]);
        }

        await using var last = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First);
        (await last.ReadTermsAsync()).Should().Equal([1, 2, 2, 2], "entries acknowledged after the restart are kept");

        async Task CaptureSealAsync(CancellationToken cancellationToken)
        {
            var bytes = await File.ReadAllBytesAsync(SealPath, cancellationToken);
            seal = LogSealRecord.Decode(bytes) is { IsReplacing: true } ? bytes : seal;
        }
    }

    // A cancelled call has started a replacement. Entries that the node later appends as the leader must not be cut
    // off.
    [Fact]
    public async Task Append_AfterACancelledReplacement_IsKept()
    {
        var flushCount = 0;
        await using (var opened = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First, CancelOnceAsync))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1]);
            flushCount = 1;
            var cancelledAppend = () => AppendAsync(opened.Log, 2, [2]);
            await cancelledAppend.Should().ThrowAsync<OperationCanceledException>();

            _ = await opened.Log.AppendAsync(Entry(3), CancellationToken.None);
            await ((DurableLog)opened.Log).FlushAsync();
            LogSealRecord.Decode(await File.ReadAllBytesAsync(SealPath))!.IsReplacing.Should().BeFalse();
        }

        await using var reopened = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 2, 3);

        // The first flush happens before the replacement, and the second flush completes the replacement.
        Task CancelOnceAsync(CancellationToken cancellationToken) =>
            flushCount > 0 && ++flushCount == 3 ? Task.FromCanceled(new CancellationToken(canceled: true)) : Task.CompletedTask;
    }

    private static BinaryLogEntry Entry(long term) => new() { Term = term, Content = "a=1"u8.ToArray() };

    private static async Task AppendAsync(INodeLog log, long index, long[] terms) =>
        await log.AppendAsync(
            new LogEntryProducer<BinaryLogEntry>([.. terms.Select(Entry)]), index, skipCommitted: false, CancellationToken.None);
}
