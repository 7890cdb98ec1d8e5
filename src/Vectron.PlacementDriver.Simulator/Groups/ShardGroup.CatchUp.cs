namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Brings replicas up to date. If a replica needs log entries that compaction has already removed, it gets a snapshot
/// instead. If that snapshot contains no vectors, the replica is left with a <em>gap</em>: writes that it never gets.
/// It still reports the same log index as a complete replica, and may become leader.
/// </summary>
internal sealed partial class ShardGroup
{
    // Catches a replica up with the leader. A restarted member continues where it stopped, and a new member starts
    // empty.
    private void StartFollowingLog(GroupReplica replica)
    {
        var leader = replicas[Leader];
        if (replica == leader)
        {
            // This replica won the election because it has the most writes. So if it lacks any writes, no other
            // member can supply them.
            AddGapUpTo(replica, WriteCount);
        }
        else if (NeedsCompactedEntries(replica, leader))
        {
            InstallSnapshot(replica, leader);
        }

        replica.FollowsLog = true;
    }

    private bool NeedsCompactedEntries(GroupReplica replica, GroupReplica leader)
    {
        // A leader that once installed a snapshot has no earlier entries.
        if (replica.RaftLogEndAtStop < leader.RaftLogStart)
        {
            return true;
        }

        // Compaction keeps only the last CompactionOverhead entries before the newest snapshot.
        return replica.RaftLogEndAtStop + CompactionOverhead < SnapshotIndex;
    }

    private void InstallSnapshot(GroupReplica replica, GroupReplica leader)
    {
        if (leader.SendsVectors)
        {
            // The replica gets the leader's store, so it lacks exactly what the leader lacks.
            replica.Gaps = leader.Gaps;
        }
        else
        {
            AddGapUpTo(replica, CountWritesUpTo(SnapshotIndex));
        }

        replica.RaftLogStart = SnapshotIndex;
    }

    // Of the group's first writeCount writes, the replica skips those that it has not applied.
    private static void AddGapUpTo(GroupReplica replica, int writeCount)
    {
        if (replica.AppliedWritesAtStop < writeCount)
        {
            replica.Gaps = replica.Gaps.Add(new LogGap(replica.AppliedWritesAtStop, writeCount));
        }
    }
}
