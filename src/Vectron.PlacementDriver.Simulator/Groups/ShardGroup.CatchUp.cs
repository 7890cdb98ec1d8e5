namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Brings replicas up to date. If a replica needs log entries that compaction has already removed, it gets a snapshot
/// instead. If that snapshot contains no vectors, the replica is left with a <em>gap</em>: writes that it never gets.
/// It still reports the same log index as a complete replica, and may become leader.
/// </summary>
/// <remarks>
/// Gaps are measured in writes, and the log in Raft indexes. The two differ, because an entry can hold several writes
/// or none.
/// </remarks>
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
            LoseUnappliedWrites(replica, upToWriteCount: WriteCount);
        }
        else if (NeedsSnapshot(replica, leader))
        {
            InstallSnapshot(replica, leader);
        }
        else
        {
            ApplyFromLog(replica, from: replica.AppliedWritesAtStop);
        }

        replica.FollowsLog = true;
        ForgetHarmlessGaps(replica);
    }

    // For example, a replica that has applied 5 writes loses writes 6 to 8 if upToWriteCount is 8.
    private void LoseUnappliedWrites(GroupReplica replica, int upToWriteCount)
    {
        var lostWrites = new WriteRange(From: replica.AppliedWritesAtStop, To: upToWriteCount);
        if (!lostWrites.IsEmpty && writes[lostWrites.From..lostWrites.To].Exists(ChangesStore))
        {
            replica.Gaps = replica.Gaps.Add(lostWrites);
        }
    }

    private bool ChangesStore(VectorWrite write) =>
        !write.IsDeletion
        || (write.PreviousPosition != VectorWrite.NoPosition && !writes[write.PreviousPosition].IsDeletion);

    // The leader's log lacks the entries that compaction removed, and those before a snapshot that it once installed.
    private bool NeedsSnapshot(GroupReplica replica, GroupReplica leader)
    {
        var lastIndexOfReplica = replica.RaftLogEndAtStop;
        var isBehindLeadersLogStart = lastIndexOfReplica < leader.RaftLogStart;
        var isBehindCompaction = lastIndexOfReplica + (ulong)timings.LogLength < SnapshotIndex;
        return isBehindLeadersLogStart || isBehindCompaction;
    }

    private void InstallSnapshot(GroupReplica replica, GroupReplica leader)
    {
        if (IgnoresSnapshot(replica, leader))
        {
            SkipSnapshot(replica);
        }
        else if (leader.SendsVectors)
        {
            // The replica gets the leader's store, so it lacks exactly what the leader lacks.
            replica.ReplaceStore(leader.Gaps);
            replica.StaleIndex = GetStaleIndexOfSnapshot(leader);
        }
        else
        {
            var writeCountInSnapshot = CountWritesUpTo(SnapshotIndex);
            LoseUnappliedWrites(replica, upToWriteCount: writeCountInSnapshot);
        }

        // A real snapshot has every entry so far. That matters only to a replica that must replay a write to know its
        // index after a restart.
        replica.RaftLogStart = replica.ForgetsIndex ? lastRaftIndex : SnapshotIndex;
    }
}
