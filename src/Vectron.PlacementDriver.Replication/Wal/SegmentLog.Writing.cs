using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Writes records to disk, commits entries, and removes the entries that a snapshot replaces.</summary>
internal sealed partial class SegmentLog
{
    private const int LargestBuffer = 4 << 20;
    private const long WorthASegment = 1 << 20;

    private void Put(long index, LogEntry entry)
    {
        entry.Sequence = ++lastSequence;
        content.Put(index, entry);
        LogRecords.Write(waiting, index, entry);
        waitingEntries.Add((entry, waiting.WrittenCount - entry.Length));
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

            leads = false;
            for (var i = (int)Math.Max(0, commitIndex - startIndex + 1); i < entries.Count; i++)
            {
                Put(startIndex + i, entries[i]);
            }
        }
    }

    private void WriteForLeader()
    {
        try
        {
            Write();
        }
#pragma warning disable CA1031 // The watchdog sees the error in Failed, and callers that wait for these entries get it too.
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
            applier.ThrowIfEnded();
            lock (writing)
            {
                BeginWriting();

                // Reset inside the lock, so that a stalled disk blocks only one more thread, not one per entry.
                Volatile.Write(ref isWriteDue, 0);
                WriteWaiting();
                RemoveReplaced();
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
        var isSmall = false;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            count = Math.Max(0, endIndex - commitIndex);
            if (count > 0)
            {
                isSmall = leads && count == 1 && content[endIndex].Length <= MaxInlineBytes;
                Volatile.Write(ref commitIndex, endIndex);
            }
        }

        if (isSmall)
        {
            applier.Signal();
        }
        else if (count > 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static applier => applier.Signal(), applier, preferLocal: false);
        }

        return count;
    }

    // The caller holds the lock. After a failed write the files may end anywhere, so no further write is allowed.
    private void BeginWriting()
    {
        if (isWriting)
        {
            throw new IOException("an earlier write to the log failed");
        }

        isWriting = true;
    }

    private void WriteWaiting()
    {
        long sequence;
        LogStart start;
        lock (sync)
        {
            if (waiting.WrittenCount == LogFrame.HeaderSize)
            {
                return;
            }

            (waiting, written) = (written, waiting);
            (waitingEntries, writtenEntries) = (writtenEntries, waitingEntries);
            (sequence, start) = (lastSequence, StartOfNext());
        }

        var began = Stopwatch.GetTimestamp();
        Disk.Begin();
        if (segments.IsFull)
        {
            segments.Begin(nextStart);
        }

        var position = segments.Write(written);
        Disk.End();
        foreach (var (entry, offset) in writtenEntries)
        {
            entry.Position = position + offset;
        }

        end.Reach(segments.End, commitIndex: 0);
        ReplicationMetrics.WalWriteTime.Record(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        ReplicationMetrics.WalWriteSize.Record(written.WrittenCount);
        nextStart = start;
        Volatile.Write(ref durableSequence, sequence);
        writtenEntries.Clear();
        written.ResetWrittenCount();
        written.Advance(LogFrame.HeaderSize);
        written = written.Capacity > LargestBuffer ? LogFrame.New() : written;
    }

    private LogStart StartOfNext() => new(content.LastIndex, content.LastTerm, content.Vote);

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
    private void RemoveReplaced()
    {
        // Skip a snapshot that is still being installed.
        var index = machine.Snapshot?.Index ?? 0;
        if (index > applier.AppliedIndex)
        {
            return;
        }

        bool isNew;
        lock (sync)
        {
            content.Shrink(applier.AppliedIndex, segments);
            isNew = index > content.BaseIndex;
            if (isNew)
            {
                content.RemoveUpTo(index);
            }
        }

        if (isNew && segments.BytesOfLast > WorthASegment)
        {
            segments.Begin(nextStart);
        }

        if (segments.ReleaseUpTo(index) is var released && (isNew || released is not null))
        {
            cleaner.Delete(released, index);
        }
    }

    // Aligns the log with the snapshot, at start-up and after an install. The snapshot may be ahead of the log or conflict with it.
    private void FollowSnapshot()
    {
        var (index, term) = machine.Snapshot is { } snapshot ? (snapshot.Index, snapshot.Term) : (0, 0);
        lock (writing)
        {
            BeginWriting();
            while (true)
            {
                WriteWaiting();
                lock (sync)
                {
                    if (index <= content.LastIndex && content.TermOf(index) == term)
                    {
                        content.RemoveUpTo(index);
                        break;
                    }

                    // Pending records must be written before the log is reset.
                    if (waiting.WrittenCount == LogFrame.HeaderSize)
                    {
                        content.Reset(index, term);
                        nextStart = StartOfNext();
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
