using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>The log in memory: the entries that no snapshot has replaced yet, and this node's vote. Not thread-safe.</summary>
internal sealed class LogContent
{
    /// <summary>
    /// How many payload bytes of already applied entries are kept in memory. Older payloads are read from disk if a
    /// lagging follower needs them. The limit is small so that most payloads are garbage-collected before they reach
    /// generation 2.
    /// </summary>
    public const long MaxCachedBytes = 2 << 20;

    private readonly List<LogEntry> entries = [];
    private long cachedBytes;

    // The number of entries at the start of the list whose payloads were dropped from memory.
    private int onDiskOnlyCount;

    /// <summary>The index before the first entry. This is the snapshot's index, or 0.</summary>
    public long BaseIndex { get; private set; }

    /// <summary>The term of the entry at <see cref="BaseIndex"/>.</summary>
    public long BaseTerm { get; private set; }

    /// <summary>The last entry's index.</summary>
    public long LastIndex => BaseIndex + entries.Count;

    /// <summary>The last entry's term.</summary>
    public long LastTerm => entries.Count == 0 ? BaseTerm : entries[^1].Term;

    /// <summary>The newest term and this node's vote in it.</summary>
    public LogVote Vote { get; set; }

    /// <summary>The entry at an index after <see cref="BaseIndex"/>.</summary>
    public LogEntry this[long index] => entries[(int)(index - BaseIndex - 1)];

    /// <summary>Returns the term of the entry at an index, which must be at least <see cref="BaseIndex"/>.</summary>
    public long GetTerm(long index) => index == BaseIndex ? BaseTerm : this[index].Term;

    /// <summary>Returns an inclusive range of entries. The entry at <see cref="BaseIndex"/> is a placeholder with only a term.</summary>
    public LogEntry[] GetRange(long firstIndex, long lastIndex)
    {
        if (firstIndex > lastIndex)
        {
            return [];
        }

        var startOffset = (int)Math.Max(0, firstIndex - BaseIndex - 1);
        var endOffset = (int)(lastIndex - BaseIndex);
        var range = CollectionsMarshal.AsSpan(entries)[startOffset..endOffset];
        return firstIndex > BaseIndex ? [.. range] : [new LogEntry(default) { Term = BaseTerm }, .. range];
    }

    /// <summary>Stores an entry, and removes any existing entries at or after its index.</summary>
    public void Put(long index, LogEntry entry)
    {
        var retainedCount = (int)(index - BaseIndex - 1);
        Remove(retainedCount, entries.Count - retainedCount);
        entries.Add(entry);
        cachedBytes += entry.Length;
    }

    /// <summary>Removes the entries that a snapshot has replaced.</summary>
    public void RemoveUpTo(long index)
    {
        var term = GetTerm(index);
        Remove(0, (int)(index - BaseIndex));
        (BaseIndex, BaseTerm) = (index, term);
    }

    /// <summary>Empties the log, so that it continues after the given entry.</summary>
    public void Reset(long index, long term)
    {
        entries.Clear();
        (cachedBytes, onDiskOnlyCount) = (0, 0);
        (BaseIndex, BaseTerm) = (index, term);
    }

    /// <summary>
    /// Drops the oldest payloads from memory until the rest fits the limit. Payloads after the given index are kept.
    /// </summary>
    public void EvictPayloads(long maxIndex, LogSegments segments)
    {
        while (cachedBytes > MaxCachedBytes && BaseIndex + onDiskOnlyCount < maxIndex)
        {
            cachedBytes -= entries[onDiskOnlyCount].Length;
            entries[onDiskOnlyCount] = entries[onDiskOnlyCount].WithoutPayload(segments);
            onDiskOnlyCount++;
        }
    }

    private void Remove(int offset, int count)
    {
        var firstCachedOffset = Math.Max(offset, onDiskOnlyCount);
        for (var i = firstCachedOffset; i < offset + count; i++)
        {
            cachedBytes -= entries[i].Length;
        }

        entries.RemoveRange(offset, count);
        var removedOnDiskOnlyCount = Math.Clamp(onDiskOnlyCount - offset, 0, count);
        onDiskOnlyCount -= removedOnDiskOnlyCount;
    }
}
