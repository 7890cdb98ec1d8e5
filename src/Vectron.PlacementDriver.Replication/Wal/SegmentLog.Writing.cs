using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Writes records to disk, commits entries, and removes the entries that a snapshot replaces.</summary>
internal sealed partial class SegmentLog
{
    private const int MaxBufferBytes = 4 << 20;
    private const long MinRolloverBytes = 1 << 20;

    private bool HasPendingRecords => pendingFrame.WrittenCount != LogFrame.HeaderSize;

    private void AddPendingEntry(long index, LogEntry entry)
    {
        entry.Sequence = ++lastSequence;
        content.Put(index, entry);
        LogRecords.Write(pendingFrame, index, entry);
        pendingEntries.Add((entry, pendingFrame.WrittenCount - entry.Length));
    }

    // Adds entries that this node received as a follower.
    private void AddPendingEntries(List<LogEntry> entries, long startIndex, bool skipCommitted)
    {
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, content.LastIndex + 1);
            if (startIndex <= commitIndex && !skipCommitted)
            {
                throw new InvalidOperationException($"entry {startIndex} is committed and cannot be replaced");
            }

            isLeader = false;
            var alreadyCommittedCount = (int)Math.Max(0, commitIndex - startIndex + 1);
            for (var i = alreadyCommittedCount; i < entries.Count; i++)
            {
                AddPendingEntry(startIndex + i, entries[i]);
            }
        }
    }

    private void WriteToDiskIgnoringErrors()
    {
        try
        {
            WriteToDisk();
        }
#pragma warning disable CA1031 // The watchdog gets the error from the Failed task, and callers that wait for these entries get it too.
        catch (Exception)
#pragma warning restore CA1031
        {
        }
    }

    // Returns once all records added so far are on disk, even if another thread wrote them.
    private void WriteToDisk()
    {
        try
        {
            applier.ThrowIfStopped();
            lock (writeLock)
            {
                BeginWriting();

                // Clear isWriteScheduled only after taking the lock. That way, if the disk stalls, at most one
                // background write is waiting for the lock, instead of one write per entry.
                Volatile.Write(ref isWriteScheduled, 0);
                WritePending();
                CompactLog();
                isWriting = false;
            }
        }
        catch (Exception e)
        {
            applier.Fail(e);
            throw;
        }
        finally
        {
            // Complete the task outside the lock, because continuations run on this thread.
            _ = Interlocked.Exchange(ref nextWrite, new TaskCompletionSource()).TrySetResult();
        }
    }

    private long Commit(long endIndex)
    {
        long count;
        var shouldApplyInline = false;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            count = Math.Max(0, endIndex - commitIndex);
            if (count > 0)
            {
                shouldApplyInline = isLeader && count == 1 && content[endIndex].Length <= MaxInlineBytes;
                Volatile.Write(ref commitIndex, endIndex);
            }
        }

        // Signal applies entries on the calling thread, so large entries or several entries go to the thread pool.
        if (shouldApplyInline)
        {
            applier.Signal();
        }
        else if (count > 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static applier => applier.Signal(), applier, preferLocal: false);
        }

        return count;
    }

    // The caller must hold the write lock. If isWriting is still set, an earlier write failed before it could clear the
    // flag. The end of the log is then unknown, so no further write is allowed.
    private void BeginWriting()
    {
        if (isWriting)
        {
            throw new IOException("an earlier write to the log failed");
        }

        isWriting = true;
    }

    // Writes the pending records as one frame. The two buffers are swapped first, so that other threads can add records
    // during the write. The caller must hold the write lock.
    private void WritePending()
    {
        long sequence;
        SegmentStart startAfterThisFrame;
        lock (sync)
        {
            if (!HasPendingRecords)
            {
                return;
            }

            (pendingFrame, activeFrame) = (activeFrame, pendingFrame);
            (pendingEntries, activeEntries) = (activeEntries, pendingEntries);
            (sequence, startAfterThisFrame) = (lastSequence, CreateSegmentStart());
        }

        var startTimestamp = Stopwatch.GetTimestamp();
        Disk.BeginWrite();
        if (segments.IsLastSegmentFull)
        {
            segments.StartSegment(nextSegmentStart);
        }

        var position = segments.Write(activeFrame);
        Disk.EndWrite();
        foreach (var (entry, offset) in activeEntries)
        {
            entry.Position = position + offset;
        }

        endMarker.Advance(segments.EndPosition, commitIndex: 0); // 0 leaves the marker's commit index unchanged.
        ReplicationMetrics.WalWriteTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalMilliseconds);
        ReplicationMetrics.WalWriteSize.Record(activeFrame.WrittenCount);
        nextSegmentStart = startAfterThisFrame;
        Volatile.Write(ref durableSequence, sequence);
        activeEntries.Clear();
        activeFrame.ResetWrittenCount();
        activeFrame.Advance(LogFrame.HeaderSize);
        activeFrame = activeFrame.Capacity > MaxBufferBytes ? LogFrame.Create() : activeFrame;
    }

    private SegmentStart CreateSegmentStart() => new(content.LastIndex, content.LastTerm, content.Vote);

    // Also returns true for an index beyond the log's end, so that Commit rejects that index instead of waiting for it.
    private bool IsOnDisk(long index)
    {
        lock (sync)
        {
            return index <= commitIndex || index > content.LastIndex || content[index].Sequence <= Volatile.Read(ref durableSequence);
        }
    }

    private LogEntry? FindCommittedEntry(long index)
    {
        lock (sync)
        {
            return index <= commitIndex ? content[index] : null;
        }
    }

    // Removes the entries that the latest snapshot replaces. Snapshots are created in the background, so this method
    // checks for a new one after each write to the log.
    private void CompactLog()
    {
        // Skip a snapshot that is still being installed.
        var snapshotIndex = stateMachine.Snapshot?.Index ?? 0;
        if (snapshotIndex > applier.AppliedIndex)
        {
            return;
        }

        // BaseIndex may be read without the sync lock: it changes only under the write lock, which the caller holds.
        // The compaction index is below the snapshot's index while a follower still needs the log.
        var index = snapshotIndex > content.BaseIndex ? stateMachine.GetCompactionIndex(snapshotIndex) : snapshotIndex;
        bool isCompacted;
        lock (sync)
        {
            content.EvictPayloads(applier.AppliedIndex, segments);
            isCompacted = index > content.BaseIndex;
            if (isCompacted)
            {
                content.RemoveUpTo(index);
            }
        }

        // Start a new segment, because the last segment is never deleted, even when snapshots replace its entries.
        if (isCompacted && segments.LastSegmentBytes > MinRolloverBytes)
        {
            segments.StartSegment(nextSegmentStart);
        }

        var releasedSegments = segments.ReleaseUpTo(index);
        if (snapshotIndex > cleaner.SnapshotIndex || releasedSegments is not null)
        {
            cleaner.ScheduleDeletion(releasedSegments, snapshotIndex);
        }
    }

    // Aligns the log with the snapshot, at start-up and after a snapshot is installed. The snapshot may be ahead of the
    // log or conflict with it.
    private void AlignWithSnapshot()
    {
        var (index, term) = stateMachine.Snapshot is { } snapshot ? (snapshot.Index, snapshot.Term) : (0, 0);
        lock (writeLock)
        {
            BeginWriting();
            while (true)
            {
                WritePending();
                lock (sync)
                {
                    if (index <= content.LastIndex && content.GetTerm(index) == term)
                    {
                        content.RemoveUpTo(index);
                        break;
                    }

                    // Pending records must be written before the log is reset.
                    if (!HasPendingRecords)
                    {
                        content.Reset(index, term);
                        nextSegmentStart = CreateSegmentStart();
                        segments.StartSegment(nextSegmentStart);
                        break;
                    }
                }
            }

            cleaner.ScheduleDeletion(segments.ReleaseUpTo(index), index);
            isWriting = false;
        }

        lock (sync)
        {
            Volatile.Write(ref commitIndex, Math.Max(commitIndex, index));
        }
    }
}
