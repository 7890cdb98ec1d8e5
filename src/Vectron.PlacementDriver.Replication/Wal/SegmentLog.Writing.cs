using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Writes records to disk, commits entries, and removes the entries that a snapshot replaces.</summary>
internal sealed partial class SegmentLog
{
    private const int MaxBufferBytes = 4 << 20;
    private const long MinRolloverBytes = 1 << 20;

    private void Put(long index, LogEntry entry)
    {
        entry.Sequence = ++lastSequence;
        content.Put(index, entry);
        LogRecords.Write(pendingFrame, index, entry);
        pendingEntries.Add((entry, pendingFrame.WrittenCount - entry.Length));
    }

    private void PutAll(List<LogEntry> entries, long startIndex, bool skipCommitted)
    {
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, content.LastIndex + 1);
            if (startIndex <= commitIndex && !skipCommitted)
            {
                throw new InvalidOperationException($"entry {startIndex} is committed and cannot be replaced");
            }

            isLeader = false;
            for (var i = (int)Math.Max(0, commitIndex - startIndex + 1); i < entries.Count; i++)
            {
                Put(startIndex + i, entries[i]);
            }
        }
    }

    private void WriteIgnoringErrors()
    {
        try
        {
            Write();
        }
#pragma warning disable CA1031 // The watchdog gets the error from the Failed task, and callers that wait for these entries get it too.
        catch (Exception)
#pragma warning restore CA1031
        {
        }
    }

    // Returns once all records added so far are on disk, even if another thread wrote them.
    private void Write()
    {
        try
        {
            applier.ThrowIfStopped();
            lock (writeLock)
            {
                BeginWriting();

                // Reset inside the lock, so that a stalled disk blocks only one more thread, not one per entry.
                Volatile.Write(ref isWriteDue, 0);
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
            // Completed outside the lock, because continuations run on this thread.
            _ = Interlocked.Exchange(ref nextWrite, new TaskCompletionSource()).TrySetResult();
        }
    }

    private long Commit(long endIndex)
    {
        long count;
        var applyInline = false;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            count = Math.Max(0, endIndex - commitIndex);
            if (count > 0)
            {
                applyInline = isLeader && count == 1 && content[endIndex].Length <= MaxInlineBytes;
                Volatile.Write(ref commitIndex, endIndex);
            }
        }

        if (applyInline)
        {
            applier.Signal();
        }
        else if (count > 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static applier => applier.Signal(), applier, preferLocal: false);
        }

        return count;
    }

    // The caller holds the lock. After a failed write the end of the log is unknown, so no further write is allowed.
    private void BeginWriting()
    {
        if (isWriting)
        {
            throw new IOException("an earlier write to the log failed");
        }

        isWriting = true;
    }

    private void WritePending()
    {
        long sequence;
        LogStart start;
        lock (sync)
        {
            if (pendingFrame.WrittenCount == LogFrame.HeaderSize)
            {
                return;
            }

            (pendingFrame, activeFrame) = (activeFrame, pendingFrame);
            (pendingEntries, activeEntries) = (activeEntries, pendingEntries);
            (sequence, start) = (lastSequence, NextSegmentStart());
        }

        var began = Stopwatch.GetTimestamp();
        Disk.Begin();
        if (segments.IsFull)
        {
            segments.Begin(nextStart);
        }

        var position = segments.Write(activeFrame);
        Disk.End();
        foreach (var (entry, offset) in activeEntries)
        {
            entry.Position = position + offset;
        }

        endMarker.Reach(segments.End, commitIndex: 0);
        ReplicationMetrics.WalWriteTime.Record(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        ReplicationMetrics.WalWriteSize.Record(activeFrame.WrittenCount);
        nextStart = start;
        Volatile.Write(ref durableSequence, sequence);
        activeEntries.Clear();
        activeFrame.ResetWrittenCount();
        activeFrame.Advance(LogFrame.HeaderSize);
        activeFrame = activeFrame.Capacity > MaxBufferBytes ? LogFrame.New() : activeFrame;
    }

    private LogStart NextSegmentStart() => new(content.LastIndex, content.LastTerm, content.Vote);

    private bool IsOnDisk(long index)
    {
        lock (sync)
        {
            return index <= commitIndex || index > content.LastIndex || content[index].Sequence <= Volatile.Read(ref durableSequence);
        }
    }

    private LogEntry? FindDue(long index)
    {
        lock (sync)
        {
            return index <= commitIndex ? content[index] : null;
        }
    }

    // Snapshots are written in the background. The entries that they replace are removed after the next write.
    private void CompactLog()
    {
        // Skip a snapshot that is still being installed.
        var index = machine.Snapshot?.Index ?? 0;
        if (index > applier.AppliedIndex)
        {
            return;
        }

        bool isNewSnapshot;
        lock (sync)
        {
            content.Shrink(applier.AppliedIndex, segments);
            isNewSnapshot = index > content.BaseIndex;
            if (isNewSnapshot)
            {
                content.RemoveUpTo(index);
            }
        }

        if (isNewSnapshot && segments.LastSegmentBytes > MinRolloverBytes)
        {
            segments.Begin(nextStart);
        }

        if (segments.ReleaseUpTo(index) is var released && (isNewSnapshot || released is not null))
        {
            cleaner.Delete(released, index);
        }
    }

    // Aligns the log with the snapshot, at start-up and after an install. The snapshot may be ahead of the log or conflict with it.
    private void AlignWithSnapshot()
    {
        var (index, term) = machine.Snapshot is { } snapshot ? (snapshot.Index, snapshot.Term) : (0, 0);
        lock (writeLock)
        {
            BeginWriting();
            while (true)
            {
                WritePending();
                lock (sync)
                {
                    if (index <= content.LastIndex && content.TermOf(index) == term)
                    {
                        content.RemoveUpTo(index);
                        break;
                    }

                    // Pending records must be written before the log is reset.
                    if (pendingFrame.WrittenCount == LogFrame.HeaderSize)
                    {
                        content.Reset(index, term);
                        nextStart = NextSegmentStart();
                        segments.Begin(nextStart);
                        break;
                    }
                }
            }

            cleaner.Delete(segments.ReleaseUpTo(index), index);
            isWriting = false;
        }

        lock (sync)
        {
            Volatile.Write(ref commitIndex, Math.Max(commitIndex, index));
        }
    }
}
