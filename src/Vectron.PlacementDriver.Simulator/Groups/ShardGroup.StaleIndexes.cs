namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Simulates replicas that forget their applied index when they restart. A snapshot carries its sender's applied index,
/// and the receiver loads the vectors only if that index is above its own. Otherwise it skips them without an error. So
/// a leader that reports 0 fills nobody.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>
    /// Opens a replica that does not save its applied index. It replays the log since its last snapshot, so it has an
    /// index only if a write follows that snapshot. It offers other members no earlier entries.
    /// </summary>
    public void OpenWithoutIndex(ulong nodeId)
    {
        var replica = GetOrAddReplica(nodeId);
        var regularSnapshotIndex = replica.RaftLogEndAtStop / SnapshotInterval * SnapshotInterval;
        replica.ForgetsIndex = true;
        replica.RaftLogStart = Math.Max(replica.RaftLogStart, regularSnapshotIndex);

        var replaysWrite = GetRaftIndexAfter(replica.AppliedWritesAtStop) > replica.RaftLogStart;
        replica.StaleIndex = replaysWrite ? null : new StaleIndex(Index: 0, replica.AppliedWritesAtStop);
    }

    /// <summary>The index that a replica reports instead of the right one; null if its index is not stale.</summary>
    public ulong? GetStaleIndex(ulong nodeId) =>
        replicas.TryGetValue(nodeId, out var replica) ? GetStaleIndex(replica) : null;

    private ulong? GetStaleIndex(GroupReplica replica) =>
        replica.StaleIndex is { } stale && CountAppliedWrites(replica) <= stale.WriteCount ? stale.Index : null;

    private ulong GetStateMachineIndex(GroupReplica replica) =>
        GetStaleIndex(replica) ?? GetRaftIndexAfter(CountAppliedWrites(replica));

    private bool IgnoresSnapshot(GroupReplica replica, GroupReplica leader) =>
        leader.ForgetsIndex && GetStateMachineIndex(leader) <= GetStateMachineIndex(replica);

    // The replica takes its place in the log from the snapshot, but keeps its store and its applied index.
    private void SkipSnapshot(GroupReplica replica)
    {
        replica.StaleIndex = new StaleIndex(GetStateMachineIndex(replica), WriteCount);
        LoseUnappliedWrites(replica, upToWriteCount: WriteCount);
    }

    // A loaded snapshot gives the replica its sender's index, even a stale one.
    private StaleIndex? GetStaleIndexOfSnapshot(GroupReplica leader) =>
        GetStaleIndex(leader) is null ? null : leader.StaleIndex;
}
