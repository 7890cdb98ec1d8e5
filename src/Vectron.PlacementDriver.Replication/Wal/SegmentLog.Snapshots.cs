using System.Buffers;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Installs a leader's snapshot, and removes the entries that a snapshot replaces.</summary>
/// <remarks><c>writeLock</c> guards the files, and <c>sync</c> guards <c>content</c>, the log in memory.</remarks>
internal sealed partial class SegmentLog
{
    // After a compaction, a new segment is started only if the last segment is larger than this.
    private const long MinRolloverBytes = 1 << 20;

    private async ValueTask InstallSnapshotAsync<TEntry>(
        TEntry snapshot, long index, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        await stateMachine.ApplyAsync(snapshot, index, ReadOnlySequence<byte>.Empty, context: null, cancellationToken);
        try
        {
            AlignWithSnapshot();
        }
        catch (Exception e)
        {
            applier.Fail(e);
            throw;
        }
    }

    // Makes the log begin right after the snapshot. This runs at start-up and after a snapshot is installed.
    private void AlignWithSnapshot()
    {
        // Without a snapshot, the log begins after index 0, which has term 0.
        var snapshot = stateMachine.Snapshot;
        var snapshotIndex = snapshot?.Index ?? 0;
        var snapshotTerm = snapshot?.Term ?? 0;
        lock (writeLock)
        {
            MarkWriteStarted();

            // Pending records belong to the old log, so they must be written before a new segment begins. Adding a
            // record needs only the sync lock, so more can arrive after WritePending. In that case, try again.
            var isAligned = false;
            while (!isAligned)
            {
                WritePending();
                isAligned = TryBeginLogAfter(snapshotIndex, snapshotTerm);
            }

            var releasedSegments = segments.ReleaseUpTo(snapshotIndex);
            cleaner.ScheduleDeletion(releasedSegments, snapshotIndex);
            MarkWriteSucceeded();
        }

        lock (sync)
        {
            Volatile.Write(ref commitIndex, Math.Max(commitIndex, snapshotIndex));
        }
    }

    // Returns false if new records have arrived that must be written first.
    private bool TryBeginLogAfter(long snapshotIndex, long snapshotTerm)
    {
        lock (sync)
        {
            var matchesSnapshot = snapshotIndex <= content.LastIndex && content.GetTerm(snapshotIndex) == snapshotTerm;
            if (matchesSnapshot)
            {
                content.RemoveUpTo(snapshotIndex);
                return true;
            }

            // The snapshot is ahead of the log or conflicts with it, so no entry is kept.
            if (HasPendingRecords)
            {
                return false;
            }

            content.Reset(snapshotIndex, snapshotTerm);
            nextSegmentStart = CreateSegmentStart();
            segments.StartSegment(nextSegmentStart);
            return true;
        }
    }

    // Removes the entries that the latest snapshot replaces. Snapshots are created in the background, so this method
    // checks for a new snapshot after each write to the log. The caller must hold the write lock.
    private void CompactLog()
    {
        var snapshotIndex = stateMachine.Snapshot?.Index ?? 0;
        var isStillBeingInstalled = snapshotIndex > applier.AppliedIndex;
        if (isStillBeingInstalled)
        {
            return;
        }

        // This index is below the snapshot's index while a follower still needs the log.
        var compactionIndex = ChooseCompactionIndex(snapshotIndex);
        var hasRemovedEntries = false;
        lock (sync)
        {
            // Even without a new snapshot, limit the memory that applied entries use.
            content.EvictPayloads(applier.AppliedIndex, segments);
            if (compactionIndex > content.BaseIndex)
            {
                content.RemoveUpTo(compactionIndex);
                hasRemovedEntries = true;
            }
        }

        if (hasRemovedEntries)
        {
            StartNewSegmentIfLastIsLarge();
        }

        ScheduleCleanup(compactionIndex, snapshotIndex);
    }

    private long ChooseCompactionIndex(long snapshotIndex)
    {
        // BaseIndex may be read without the sync lock: it changes only under the write lock, which the caller holds.
        var isAlreadyCompacted = snapshotIndex <= content.BaseIndex;
        if (isAlreadyCompacted)
        {
            return snapshotIndex;
        }

        return stateMachine.GetCompactionIndex(snapshotIndex);
    }

    // The last segment is never deleted, even when snapshots replace its entries. Starting a new one lets it go.
    private void StartNewSegmentIfLastIsLarge()
    {
        if (segments.LastSegmentBytes > MinRolloverBytes)
        {
            // Every write updates nextSegmentStart, so it describes the end of the log on disk.
            segments.StartSegment(nextSegmentStart);
        }
    }

    // The cleaner deletes released segments and older snapshots, so either of them gives it work.
    private void ScheduleCleanup(long compactionIndex, long snapshotIndex)
    {
        var releasedSegments = segments.ReleaseUpTo(compactionIndex);
        var hasReleasedSegments = releasedSegments is not null;
        var isNewSnapshot = snapshotIndex > cleaner.SnapshotIndex;
        if (isNewSnapshot || hasReleasedSegments)
        {
            cleaner.ScheduleDeletion(releasedSegments, snapshotIndex);
        }
    }
}
