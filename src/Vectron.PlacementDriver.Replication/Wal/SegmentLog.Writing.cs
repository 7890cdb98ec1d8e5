using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>How records get to disk, and how a snapshot replaces entries.</summary>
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
#pragma warning disable CA1031 // The watchdog learns it from Failed, and whoever waits for these entries gets an error.
        catch (Exception)
#pragma warning restore CA1031
        {
        }
    }

    // Returns once everything that was put before is on disk, whoever wrote it.
    private void Write()
    {
        try
        {
            applier.ThrowIfEnded();
            lock (writing)
            {
                BeginWriting();

                // Reset here and not before: while the disk stalls, one more thread waits for it, not one for each entry.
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
            // Not within the lock: what waits for it runs on this thread.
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
                isSmall = leads && count == 1 && content[endIndex].Length <= MostBytesAtOnce;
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

    // Called by the holder of the lock. After a failed write the files may end anywhere, so nothing may follow it.
    private void BeginWriting()
    {
        if (isWriting)
        {
            throw new IOException("an earlier write into the log has failed");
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

    // Snapshots are written in the background. The entries that one replaces go with the next write.
    private void RemoveReplaced()
    {
        // One that is just being installed is not followed yet.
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

    // After the start, and when a leader's snapshot was installed. It may be from after the end of this log, or from another history.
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

                    // Records that are still waiting belong before the new beginning.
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
