namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// Writes the log again after its files were lost. A new snapshot replaces the applied entries, and all later entries
/// are still in memory.
/// </summary>
/// <remarks><c>writeLock</c> guards the segment files, and <c>sync</c> guards the log in memory.</remarks>
internal sealed partial class SegmentLog
{
    /// <inheritdoc/>
    public string? FindLostFile() => FindLostSegment() ?? endMarker.FindLostFile() ?? stateMachine.FindLostSnapshot();

    /// <inheritdoc/>
    public async Task RestoreLostFilesAsync()
    {
        if (FindLostFile() is not null)
        {
            await applier.RunWhilePausedAsync(RewriteAsync, CancellationToken.None);
        }
    }

    private string? FindLostSegment()
    {
        if (segments.FindLostFile() is null)
        {
            return null;
        }

        // A write in progress can make a segment look lost, so confirm the loss under the lock.
        lock (writeLock)
        {
            // A log that is closed or has failed cannot be rewritten, so it reports no lost segment.
            return applier.IsStopped ? null : segments.FindLostFile();
        }
    }

    private async ValueTask RewriteAsync()
    {
        applier.ThrowIfStopped();
        var snapshotIndex = applier.AppliedIndex;
        long snapshotTerm;
        lock (sync)
        {
            snapshotTerm = content.GetTerm(snapshotIndex);
        }

        // At index 0, no entry has been applied, so there is no state to save.
        if (snapshotIndex > 0)
        {
            await stateMachine.SaveSnapshotAsync(snapshotTerm);
        }

        lock (writeLock)
        {
            RewriteSegments(snapshotIndex, snapshotTerm);
            endMarker.Recreate(segments.EndPosition);
        }

        WakeCallersWaitingForDisk();
    }

    // Replaces all segments with one that holds the entries after the snapshot. The caller must hold the write lock.
    private void RewriteSegments(long snapshotIndex, long snapshotTerm)
    {
        while (true)
        {
            // No record may be pending when the segments are replaced, so write those records to the old segments.
            WritePendingWithoutWakingCallers();

            // Adding a record does not need the write lock, so more may have arrived. In that case, try again.
            lock (sync)
            {
                if (!HasPendingRecords)
                {
                    content.RemoveUpTo(snapshotIndex);
                    var unappliedEntries = content.GetRange(snapshotIndex + 1, content.LastIndex);
                    segments.ReplaceAll(new SegmentStart(snapshotIndex, snapshotTerm, content.Vote), unappliedEntries);
                    return;
                }
            }
        }
    }

    private void WritePendingWithoutWakingCallers()
    {
        // If the write throws, it stays marked as unfinished, which forbids all later writes.
        MarkWriteStarted();
        WritePending();
        MarkWriteSucceeded();
    }

    // An ordinary write wakes them when it ends, even if it finds nothing to write.
    private void WakeCallersWaitingForDisk() => WriteToDiskIgnoringErrors();
}
