namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Commits entries once they are on disk, and hands them to the applier.</summary>
internal sealed partial class SegmentLog
{
    private bool IsWaitingForDisk(long index)
    {
        lock (sync)
        {
            if (index <= commitIndex)
            {
                return false; // Committed entries are on disk.
            }

            if (index > content.LastIndex)
            {
                return false; // There is no such entry to wait for. Commit rejects the index.
            }

            // Entries are numbered as they are added, and those up to durableSequence are on disk.
            return content[index].Sequence > Volatile.Read(ref durableSequence);
        }
    }

    // Returns the number of newly committed entries.
    private long Commit(long endIndex)
    {
        long count;
        bool shouldApplyInline;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            count = endIndex - commitIndex;
            if (count <= 0)
            {
                return 0;
            }

            var isOneSmallEntry = count == 1 && content[endIndex].Length <= MaxInlineBytes;
            shouldApplyInline = wasLastAppendAsLeader && isOneSmallEntry;
            Volatile.Write(ref commitIndex, endIndex);
        }

        // Signal applies the entries on the thread that calls it. This thread may be reading a follower's answers, and
        // the leader steps down if those seem late.
        if (shouldApplyInline)
        {
            applier.Signal(mustReturnSoon: true);
        }
        else
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static applier => applier.Signal(), applier, preferLocal: false);
        }

        return count;
    }

    private LogEntry? FindCommittedEntry(long index)
    {
        lock (sync)
        {
            return index <= commitIndex ? content[index] : null;
        }
    }
}
