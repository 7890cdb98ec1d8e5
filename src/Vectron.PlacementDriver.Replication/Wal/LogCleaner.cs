using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Deletes old segments and snapshots in the background. Deleting a large file can be slow, and writes must not wait for it.</summary>
internal sealed class LogCleaner(ReplicatedStateMachine stateMachine, ILogger logger)
{
    // A segment that cannot be deleted stays queued for the next run. Only the background runs use the queue.
    private readonly Queue<string> segmentsToDelete = new();

    // The newest background run. ScheduleDeletion chains each run to the previous run, so that runs never overlap.
    private volatile Task completion = Task.CompletedTask;

    /// <summary>Completes when all deletions requested so far have been attempted.</summary>
    public Task Completion => completion;

    /// <summary>The index below which snapshots were last scheduled for deletion.</summary>
    public long SnapshotIndex { get; private set; }

    /// <summary>Schedules files for deletion. Not thread-safe.</summary>
    /// <param name="releasedSegments">The segments to delete, oldest first; null for none.</param>
    /// <param name="snapshotIndex">The snapshots below this index are deleted.</param>
    public void ScheduleDeletion(List<string>? releasedSegments, long snapshotIndex)
    {
        SnapshotIndex = snapshotIndex;
        var segments = releasedSegments ?? [];
        completion = completion.ContinueWith(
            _ => DeleteFiles(segments, snapshotIndex),
            CancellationToken.None,
            TaskContinuationOptions.None,
            TaskScheduler.Default);
    }

    private void DeleteFiles(List<string> releasedSegments, long snapshotIndex)
    {
        releasedSegments.ForEach(segmentsToDelete.Enqueue);
        RunAndLogFailure(() => stateMachine.DeleteSnapshotsBelow(snapshotIndex));
        RunAndLogFailure(DeleteSegments);
    }

    // Deletes the oldest first and stops at a failure, so that the remaining log has no gap.
    private void DeleteSegments()
    {
        while (segmentsToDelete.TryPeek(out var oldest))
        {
            File.Delete(oldest);
            _ = segmentsToDelete.Dequeue();
        }
    }

    private void RunAndLogFailure(Action delete)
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
