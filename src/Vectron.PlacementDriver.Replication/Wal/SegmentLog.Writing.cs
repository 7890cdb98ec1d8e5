using System.Buffers;
using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// Writes records to disk. New records collect in the pending frame, under the <c>sync</c> lock. One thread at a time
/// takes <c>writeLock</c>, makes that frame the active frame, and writes it. Meanwhile the next pending frame fills.
/// </summary>
internal sealed partial class SegmentLog
{
    private const int MaxBufferBytes = 4 << 20;

    // A frame holds the records of one write. Each write swaps the pending and the active frame.
    private ArrayBufferWriter<byte> pendingFrame = LogFrame.Create();
    private ArrayBufferWriter<byte> activeFrame = LogFrame.Create();
    private List<(LogEntry Entry, int PayloadOffset)> pendingEntries = [];
    private List<(LogEntry Entry, int PayloadOffset)> activeEntries = [];

    // The last entry and the vote as of the last write. A new segment begins with this record.
    private SegmentStart nextSegmentStart;

    // A new leader may overwrite the entry at an index, so an index cannot tell whether an entry is on disk. Each added
    // entry therefore gets the next sequence number. The entries up to durableSequence are on disk.
    private long lastSequence;
    private long durableSequence;

    // Each WriteToDisk call completes and replaces this source when it ends, even after a failure.
    private TaskCompletionSource nextWrite = new();

    // Set when a background write is queued, and cleared when any WriteToDisk call has taken writeLock.
    private bool isWriteScheduled;

    // Set during a write, under writeLock. A failed write leaves the flag set, which forbids all later writes.
    private bool hasUnfinishedWrite;

    private bool HasPendingRecords => pendingFrame.WrittenCount != LogFrame.HeaderSize;

    private void AddPendingEntry(long index, LogEntry entry)
    {
        lastSequence++;
        entry.Sequence = lastSequence;
        content.Put(index, entry);
        LogRecords.Write(pendingFrame, index, entry);
        var payloadOffset = pendingFrame.WrittenCount - entry.Length; // The payload is the last part of its record.
        pendingEntries.Add((entry, payloadOffset));
    }

    private void AddEntriesFromLeader(List<LogEntry> entries, long startIndex, bool mayIncludeCommitted)
    {
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, content.LastIndex + 1);
            if (startIndex <= commitIndex && !mayIncludeCommitted)
            {
                throw new InvalidOperationException($"entry {startIndex} is committed and cannot be replaced");
            }

            wasLastAppendAsLeader = false;
            for (var i = 0; i < entries.Count; i++)
            {
                var index = startIndex + i;
                var isCommitted = index <= commitIndex;
                if (!isCommitted)
                {
                    AddPendingEntry(index, entries[i]);
                }
            }
        }
    }

    private void ScheduleBackgroundWrite()
    {
        var wasScheduled = Interlocked.Exchange(ref isWriteScheduled, true);
        if (!wasScheduled)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(
                static log => log.WriteToDiskIgnoringErrors(), this, preferLocal: false);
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
                MarkWriteStarted(); // Throws if an earlier write never reached MarkWriteSucceeded.

                // Clear isWriteScheduled only after taking the lock. That way, if the disk stalls, at most one
                // background write is waiting for the lock, instead of one write per entry.
                Volatile.Write(ref isWriteScheduled, false);

                WritePending();
                CompactLog(); // Drops the entries that a new snapshot has replaced.
                MarkWriteSucceeded();
            }
        }
        catch (Exception e)
        {
            applier.Fail(e);
            throw;
        }
        finally
        {
            // Wake the commits that wait for this write. They continue on this thread, so the lock must be free.
            var finishedWrite = Interlocked.Exchange(ref nextWrite, new TaskCompletionSource());
            _ = finishedWrite.TrySetResult();
        }
    }

    // After a failed write, the end of the log is unknown, so no write may follow. The caller must hold the write lock.
    private void MarkWriteStarted()
    {
        if (hasUnfinishedWrite)
        {
            throw new IOException("an earlier write to the log failed");
        }

        hasUnfinishedWrite = true;
    }

    // Never call this in a finally block: a failed write must leave the flag set.
    private void MarkWriteSucceeded() => hasUnfinishedWrite = false;

    // Writes the pending records as one frame. The caller must hold the write lock.
    private void WritePending()
    {
        long lastSequenceInFrame;
        SegmentStart startAfterThisFrame;
        lock (sync)
        {
            if (!HasPendingRecords)
            {
                return;
            }

            (pendingFrame, activeFrame) = (activeFrame, pendingFrame);
            (pendingEntries, activeEntries) = (activeEntries, pendingEntries);
            lastSequenceInFrame = lastSequence;

            // If this frame fills its segment, the next segment begins with the last index, term and vote as of now.
            startAfterThisFrame = CreateSegmentStart();
        }

        WriteActiveFrame(startBeforeThisFrame: nextSegmentStart);
        nextSegmentStart = startAfterThisFrame;
        Volatile.Write(ref durableSequence, lastSequenceInFrame);
        ClearActiveFrame();
    }

    private void WriteActiveFrame(SegmentStart startBeforeThisFrame)
    {
        var startTimestamp = Stopwatch.GetTimestamp();
        Disk.BeginWrite();
        if (segments.IsLastSegmentFull)
        {
            segments.StartSegment(startBeforeThisFrame);
        }

        var position = segments.Write(activeFrame);
        Disk.EndWrite();
        foreach (var (entry, payloadOffset) in activeEntries)
        {
            entry.Position = position + payloadOffset;
        }

        endMarker.AdvancePosition(segments.EndPosition);
        ReplicationMetrics.WalWriteTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalMilliseconds);
        ReplicationMetrics.WalWriteSize.Record(activeFrame.WrittenCount);
    }

    private void ClearActiveFrame()
    {
        activeEntries.Clear();
        activeFrame.ResetWrittenCount();
        activeFrame.Advance(LogFrame.HeaderSize);
        if (activeFrame.Capacity > MaxBufferBytes)
        {
            activeFrame = LogFrame.Create(); // Frees the memory that an unusually large write needed.
        }
    }

    private SegmentStart CreateSegmentStart() => new(content.LastIndex, content.LastTerm, content.Vote);
}
