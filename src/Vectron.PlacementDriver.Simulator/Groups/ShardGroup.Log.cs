namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Numbers the entries of a group's Raft log. Each initial member, election, membership change and batch of writes
/// takes one entry. For example, after three initial members and one election, the first write has index 5. Workers
/// report only the index of the last write, but entries of every kind count towards the next snapshot.
/// </summary>
internal sealed partial class ShardGroup
{
    // The real worker's Raft library, dragonboat, takes a snapshot once it has applied more than SnapshotEntries (100)
    // entries since the last one.
    private const ulong SnapshotInterval = 101;

    // The Raft index of each write, oldest first. The writes of a batch share an index, as in [5, 5, 6].
    private readonly List<ulong> writeIndexes = [];

    // The number of entries of all kinds, which is also the Raft index of the last entry.
    private ulong lastRaftIndex = (ulong)initialMembers.Count;
    private int writesInLastEntry;

    /// <summary>The Raft index of the last write; 0 before the first.</summary>
    public ulong LastWriteIndex => GetRaftIndexAfter(writeCount: writeIndexes.Count);

    private ulong SnapshotCount => lastRaftIndex / SnapshotInterval;

    // The Raft index of the newest snapshot; 0 before the first.
    private ulong SnapshotIndex => SnapshotCount * SnapshotInterval;

    /// <summary>
    /// The applied index of a running replica; 0 until it has its first copy. It stands still while the replica hangs,
    /// installs a snapshot or waits for its first leader, and once it is removed.
    /// </summary>
    public ulong GetAppliedIndex(ulong nodeId)
    {
        if (!HasFirstCopy(nodeId))
        {
            return 0;
        }

        if (replicas[nodeId].IndexAtRemoval is { } oldIndex)
        {
            return oldIndex;
        }

        if (!replicas[nodeId].FollowsLog)
        {
            return GetIndexOnDisk(nodeId);
        }

        return replicas[nodeId].HungAtIndex ?? GetRaftIndexAfter(WriteCount - GetBacklog(replicas[nodeId]));
    }

    /// <summary>The last index on a replica's disk; 0 for a new replica. A hang does not affect it.</summary>
    public ulong GetIndexOnDisk(ulong nodeId)
    {
        if (!replicas.TryGetValue(nodeId, out var replica))
        {
            return 0;
        }

        var appliedWriteCount = CountAppliedWrites(replica);
        return GetRaftIndexAfter(appliedWriteCount);
    }

    // Appends an entry that is not a write, and returns its index.
    private ulong AppendControlEntry() => ++lastRaftIndex;

    // Consecutive writes share an entry until it holds batchSize of them.
    private void AssignRaftIndexToLastWrite(int batchSize)
    {
        var isLastEntryWrite = LastWriteIndex == lastRaftIndex;
        var fitsInLastEntry = isLastEntryWrite && writesInLastEntry < batchSize;
        if (!fitsInLastEntry)
        {
            lastRaftIndex++;
            writesInLastEntry = 0;
        }

        writesInLastEntry++;
        writeIndexes.Add(lastRaftIndex);
    }

    // The index that a replica reports after it has applied this many writes.
    private ulong GetRaftIndexAfter(int writeCount) => writeCount == 0 ? 0 : writeIndexes[writeCount - 1];

    private int CountWritesUpTo(ulong index)
    {
        // The position is -1 if no write is that early, which gives a count of 0.
        var lastPosition = writeIndexes.FindLastIndex(writeIndex => writeIndex <= index);
        return lastPosition + 1;
    }
}
