using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Deletes old segments and snapshots in the background. Deleting a large file can take long, and no write may wait for that.</summary>
internal sealed class LogCleaner(ReplicatedStateMachine machine, ILogger logger)
{
    private readonly Queue<string> segments = new();
    private volatile Task done = Task.CompletedTask;

    /// <summary>Completes when everything that was asked for so far has been tried.</summary>
    public Task Done => done;

    /// <summary>Has files deleted. Only one caller at a time may call this.</summary>
    /// <param name="released">Segments, the oldest first; null for none.</param>
    /// <param name="snapshotIndex">The snapshots below this index are deleted.</param>
    public void Delete(List<string>? released, long snapshotIndex) =>
        done = done.ContinueWith(_ => Run(released ?? [], snapshotIndex), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);

    private void Run(List<string> released, long snapshotIndex)
    {
        released.ForEach(segments.Enqueue);
        Try(() => machine.DeleteSnapshotsBelow(snapshotIndex));
        Try(DeleteSegments);
    }

    // The oldest first, and none after a failure: what is left must have no gap.
    private void DeleteSegments()
    {
        while (segments.TryPeek(out var oldest))
        {
            File.Delete(oldest);
            _ = segments.Dequeue();
        }
    }

    private void Try(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            StorageLog.NotDeleted(logger, e.Message);
        }
    }
}
