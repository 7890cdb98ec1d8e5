namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Numbers the entries of a group's Raft log. Each initial member, election, membership change and batch of writes
/// takes one entry. Workers report only the index of the last write. The other entries also lead to snapshots, so a log
/// may already be compacted although the reported index is low.
/// </summary>
internal sealed partial class ShardGroup
{
    // The real worker's Raft library, dragonboat, takes a snapshot once it has applied more than SnapshotEntries (100)
    // entries since the last one. It then keeps CompactionOverhead entries before that snapshot.
    private const ulong SnapshotInterval = 101;
    private const ulong CompactionOverhead = 50;

    // The Raft index of each write, by its position among the writes.
    private readonly List<ulong> writeIndexes = [];

    // The number of entries of all kinds, which is also the Raft index of the last entry.
    private ulong logLength = (ulong)initialMembers.Count;
    private int writesInLastEntry;

    /// <summary>The Raft index of the last write; 0 before the first.</summary>
    public ulong LastWriteIndex => GetIndexAfter(writeIndexes.Count);

    private ulong SnapshotCount => logLength / SnapshotInterval;

    // The Raft index of the newest snapshot; 0 before the first.
    private ulong SnapshotIndex => SnapshotCount * SnapshotInterval;

    // Appends an entry that is not a write, and returns its index.
    private ulong AppendControlEntry() => ++logLength;

    // Consecutive writes share an entry until it holds batchSize of them.
    private void AppendWriteEntry(int batchSize)
    {
        var isLastEntryWrite = LastWriteIndex == logLength;
        var fitsInLastEntry = isLastEntryWrite && writesInLastEntry < batchSize;
        if (!fitsInLastEntry)
        {
            logLength++;
            writesInLastEntry = 0;
        }

        writesInLastEntry++;
        writeIndexes.Add(logLength);
    }

    // The index that a replica reports after it has applied this many writes.
    private ulong GetIndexAfter(int writeCount) => writeCount == 0 ? 0 : writeIndexes[writeCount - 1];

    private int CountWritesUpTo(ulong index)
    {
        // The position is -1 if no write is that early, which gives a count of 0.
        var lastPosition = writeIndexes.FindLastIndex(writeIndex => writeIndex <= index);
        return lastPosition + 1;
    }
}
