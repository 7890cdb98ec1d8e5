using DotNext.Net.Cluster;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// The seal is a file with a checksummed copy of the log's last index, commit index and vote. DotNext keeps these
/// values in its checkpoint and state files, without a checksum or a second copy. A flipped bit in those files could
/// make a healthy-looking node forget acknowledged entries, apply uncommitted ones or vote twice.
/// </summary>
/// <remarks>
/// Records alternate between two slots, so at least one is always intact. Normal updates are not flushed, so the seal
/// may be behind the log after a power failure. But if the log files are behind the seal, they are damaged.
/// </remarks>
internal sealed class LogSeal : IDisposable
{
    // The slots are in different sectors, so that no torn write can damage both records.
    private const int SlotSize = 4096;
    private const int SlotCount = 2;

    private readonly Lock sync = new();

    // Both handles are for the same file. Only a write to writeThroughFile waits for the disk.
    private readonly SafeFileHandle file;
    private readonly SafeFileHandle writeThroughFile;

    private readonly byte[] buffer = new byte[LogSealRecord.Size];
    private LogSealRecord current;
    private int replacementCount;

    private LogSeal(SafeFileHandle file, SafeFileHandle writeThroughFile, LogSealRecord current)
    {
        this.file = file;
        this.writeThroughFile = writeThroughFile;
        this.current = current;
    }

    /// <summary>The newest record.</summary>
    public LogSealRecord Current
    {
        get
        {
            lock (sync)
            {
                return current;
            }
        }
    }

    /// <summary>How often a new leader has replaced the end of the log since the file was opened.</summary>
    public int ReplacementCount
    {
        get
        {
            lock (sync)
            {
                return replacementCount;
            }
        }
    }

    /// <summary>
    /// Opens the file, or creates it if it does not exist. This method cannot tell whether an earlier file was lost;
    /// <see cref="DataDirectory"/> checks that.
    /// </summary>
    /// <exception cref="DataDirectoryException">Neither record is intact.</exception>
    public static LogSeal Open(string path)
    {
        if (!File.Exists(path))
        {
            var content = new byte[SlotCount * SlotSize];
            LogSealRecord.Empty.Encode(content);
            DurableFile.Write(path, content);
        }

        var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        try
        {
            var newest = ReadNewest(file) ?? throw new DataDirectoryException(
                $"{path} is damaged: neither of its records is intact. {DataDirectoryException.Advice}");
            var writeThroughFile = File.OpenHandle(
                path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, FileOptions.WriteThrough);
            return new LogSeal(file, writeThroughFile, newest);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Records how far the log is on disk, and how far it is committed.</summary>
    /// <param name="lastIndex">The index of the last entry that is on disk.</param>
    /// <param name="commitIndex">The last committed index.</param>
    /// <param name="term">The newest term.</param>
    /// <param name="expectedReplacementCount">
    /// The value of <see cref="ReplacementCount"/> when <paramref name="lastIndex"/> was read.
    /// </param>
    public void Advance(long lastIndex, long commitIndex, long term, int expectedReplacementCount)
    {
        lock (sync)
        {
            // Another append may have replaced entries while the caller was flushing the log. Then only the committed
            // entries are sure to be left.
            var wereEntriesReplaced = replacementCount != expectedReplacementCount;
            var trustedLastIndex = wereEntriesReplaced ? commitIndex : lastIndex;
            WriteIfAdvanced(trustedLastIndex, commitIndex, term);
        }
    }

    /// <summary>Records that an entry is committed.</summary>
    public void RecordCommit(long index, long term)
    {
        lock (sync)
        {
            WriteIfAdvanced(lastIndex: index, commitIndex: index, term);
        }
    }

    /// <summary>
    /// Records that a leader's entries will replace those after an index. All entries up to that index must be on disk.
    /// The record is on disk when this method returns.
    /// </summary>
    /// <remarks>
    /// If the power fails before <see cref="EndReplacement"/>, the log is truncated after that index, so that old
    /// entries cannot reappear after the new ones.
    /// </remarks>
    /// <exception cref="IOException">The disk reported an error; no entry may be replaced.</exception>
    public void BeginReplacement(long lastIndex)
    {
        lock (sync)
        {
            replacementCount++;
            WriteBothSlotsToDisk(current with { LastIndex = lastIndex, IsReplacing = true });
        }
    }

    /// <summary>Records that the new entries are on disk, up to an index. The record is on disk when this returns.</summary>
    /// <exception cref="IOException">The disk reported an error; the new entries must not be acknowledged.</exception>
    public void EndReplacement(long lastIndex)
    {
        lock (sync)
        {
            WriteBothSlotsToDisk(current with { LastIndex = lastIndex, IsReplacing = false });
        }
    }

    /// <summary>Records this node's vote.</summary>
    public void RecordVote(long term, ClusterMemberId candidate)
    {
        var vote = new byte[ClusterMemberId.Size];
        candidate.Format(vote);
        lock (sync)
        {
            var isNewTerm = term > current.Term;
            var isFirstVoteInCurrentTerm = term == current.Term && current.Vote.IsEmpty;
            if (isNewTerm || isFirstVoteInCurrentTerm)
            {
                WriteNextSlot(current with { Term = term, Vote = vote }, file);
            }
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        file.Dispose();
        writeThroughFile.Dispose();
    }

    private static LogSealRecord? ReadNewest(SafeFileHandle file)
    {
        LogSealRecord? newest = null;
        var bytes = new byte[LogSealRecord.Size];
        for (var slot = 0; slot < SlotCount; slot++)
        {
            var isComplete = RandomAccess.Read(file, bytes, slot * SlotSize) == bytes.Length;
            var record = isComplete ? LogSealRecord.Decode(bytes) : null;
            if (record is null)
            {
                continue;
            }

            var newestSequence = newest?.Sequence ?? 0;
            if (record.Sequence >= newestSequence)
            {
                newest = record;
            }
        }

        return newest;
    }

    private void WriteIfAdvanced(long lastIndex, long commitIndex, long term)
    {
        var isNewTerm = term > current.Term;
        var hasHigherIndex = lastIndex > current.LastIndex || commitIndex > current.CommitIndex;
        if (isNewTerm || hasHigherIndex)
        {
            // A vote is valid only in its own term.
            var vote = isNewTerm ? ReadOnlyMemory<byte>.Empty : current.Vote;
            var next = current with
            {
                LastIndex = Math.Max(lastIndex, current.LastIndex),
                CommitIndex = Math.Max(commitIndex, current.CommitIndex),
                Term = Math.Max(term, current.Term),
                Vote = vote,
            };
            WriteNextSlot(next, file);
        }
    }

    // An older record must not stay in the other slot, because it could claim entries that were replaced.
    private void WriteBothSlotsToDisk(LogSealRecord next)
    {
        for (var slot = 0; slot < SlotCount; slot++)
        {
            WriteNextSlot(next, writeThroughFile);
        }
    }

    private void WriteNextSlot(LogSealRecord next, SafeFileHandle handle)
    {
        next = next with { Sequence = current.Sequence + 1 };
        next.Encode(buffer);
        var slot = next.Sequence % SlotCount;
        RandomAccess.Write(handle, buffer, slot * SlotSize);
        current = next;
    }
}
