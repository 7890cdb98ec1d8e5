using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Deletes old segments and snapshots in the background. Deleting a large file can be slow, and writes must not wait for it.</summary>
internal sealed class LogCleaner(ReplicatedStateMachine machine, ILogger logger)
{
    private readonly Queue<string> segments = new();
    private volatile Task done = Task.CompletedTask;

    /// <summary>Completes when all deletions requested so far have been attempted.</summary>
    public Task Done => done;

    /// <summary>Schedules files for deletion. Not thread-safe.</summary>
    /// <param name="released">The segments to delete, oldest first; null for none.</param>
    /// <param name="snapshotIndex">The snapshots below this index are deleted.</param>
    public void Delete(List<string>? released, long snapshotIndex) =>
        done = done.ContinueWith(_ => Run(released ?? [], snapshotIndex), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);

    private void Run(List<string> released, long snapshotIndex)
    {
        released.ForEach(segments.Enqueue);
        Try(() => machine.DeleteSnapshotsBelow(snapshotIndex));
        Try(DeleteSegments);
    }

    // Deletes the oldest first and stops at a failure, so that the remaining log has no gap.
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
