using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>The log in memory: the entries that no snapshot has replaced yet, and this node's vote. Not thread-safe.</summary>
internal sealed class LogContent
{
    /// <summary>
    /// How many payload bytes <see cref="EvictPayloads"/> leaves in memory. Older payloads are read from disk if a
    /// lagging follower needs them. The limit is small so that most payloads are garbage-collected before they reach
    /// generation 2.
    /// </summary>
    public const long MaxCachedBytes = 2 << 20;

    private readonly List<LogEntry> entries = [];

    // The total size of the payloads that are still in memory.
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
    public LogEntry this[long index] => entries[GetOffset(index)];

    /// <summary>Returns the term of the entry at an index, which must be at least <see cref="BaseIndex"/>.</summary>
    public long GetTerm(long index) => index == BaseIndex ? BaseTerm : this[index].Term;

    /// <summary>Returns an inclusive range of entries. The entry at <see cref="BaseIndex"/> is a placeholder with only a term.</summary>
    public LogEntry[] GetRange(long firstIndex, long lastIndex)
    {
        if (firstIndex > lastIndex)
        {
            return [];
        }

        var entriesUpToLast = CollectionsMarshal.AsSpan(entries)[..CountUpTo(lastIndex)];
        if (firstIndex > BaseIndex)
        {
            return entriesUpToLast[GetOffset(firstIndex)..].ToArray();
        }

        var basePlaceholder = new LogEntry(ReadOnlyMemory<byte>.Empty) { Term = BaseTerm };
        return [basePlaceholder, .. entriesUpToLast];
    }

    /// <summary>Stores an entry, and removes any existing entries at or after its index.</summary>
    public void Put(long index, LogEntry entry)
    {
        var offset = GetOffset(index);
        Remove(offset, entries.Count - offset);
        entries.Add(entry);
        cachedBytes += entry.Length;
    }

    /// <summary>Removes the entries that a snapshot has replaced.</summary>
    public void RemoveUpTo(long index)
    {
        var term = GetTerm(index);
        Remove(offset: 0, CountUpTo(index));
        BaseIndex = index;
        BaseTerm = term;
    }

    /// <summary>Empties the log, so that it continues after the given entry.</summary>
    public void Reset(long index, long term)
    {
        entries.Clear();
        cachedBytes = 0;
        onDiskOnlyCount = 0;
        BaseIndex = index;
        BaseTerm = term;
    }

    /// <summary>
    /// Drops the oldest payloads from memory until the rest fits the limit. Payloads after the given index are kept,
    /// even if they exceed the limit.
    /// </summary>
    public void EvictPayloads(long maxIndex, LogSegments segments)
    {
        while (cachedBytes > MaxCachedBytes)
        {
            var oldestCachedIndex = BaseIndex + onDiskOnlyCount + 1;
            if (oldestCachedIndex > maxIndex)
            {
                return;
            }

            var offset = GetOffset(oldestCachedIndex);
            cachedBytes -= entries[offset].Length;
            entries[offset] = entries[offset].WithoutPayload(segments);
            onDiskOnlyCount++;
        }
    }

    // Converts an index in the log to an offset in the list of entries.
    private int GetOffset(long index) => (int)(index - BaseIndex - 1);

    private int CountUpTo(long index) => (int)(index - BaseIndex);

    private void Remove(int offset, int count)
    {
        // The range may begin with entries that are only on disk. The payloads of the rest are in memory.
        var end = offset + count;
        var onDiskOnlyFromOffset = Math.Max(onDiskOnlyCount - offset, 0);
        var onDiskOnlyInRange = Math.Min(count, onDiskOnlyFromOffset);
        for (var i = offset + onDiskOnlyInRange; i < end; i++)
        {
            cachedBytes -= entries[i].Length;
        }

        entries.RemoveRange(offset, count);
        onDiskOnlyCount -= onDiskOnlyInRange;
    }
}
