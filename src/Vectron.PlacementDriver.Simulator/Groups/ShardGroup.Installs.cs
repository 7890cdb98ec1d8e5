namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Simulates snapshots that take time to install. Meanwhile the replica votes and names its leader, but it applies
/// nothing and cannot be elected. If the leader's log has moved on by the end, the replica needs another snapshot.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>Whether a replica is installing a snapshot. It has no search index meanwhile.</summary>
    public bool IsInstalling(ulong nodeId) => replicas.GetValueOrDefault(nodeId) is { Install: not null };

    private bool NeedsSlowInstall(GroupReplica replica)
    {
        var leader = replicas[Leader];
        return timings.InstallTime > TimeSpan.Zero
            && leader.SendsVectors
            && NeedsSnapshot(replica, leader)
            && !IgnoresSnapshot(replica, leader);
    }

    // The real leader streams its current store, so the snapshot has every entry so far.
    private void BeginInstall(GroupReplica replica, DateTimeOffset now)
    {
        var leader = replicas[Leader];
        replica.Install = new SnapshotInstall(
            lastRaftIndex, leader.Gaps, GetStaleIndexOfSnapshot(leader), now + timings.InstallTime);
        ScheduleAt(replica.Install.EndsAt);
    }

    private void FinishDueInstalls(DateTimeOffset now)
    {
        foreach (var replica in replicas.Values)
        {
            if (replica.Install is not { } install)
            {
                continue;
            }

            if (now < install.EndsAt)
            {
                ScheduleAt(install.EndsAt);
            }
            else
            {
                FinishInstall(replica, install);
            }
        }
    }

    private void FinishInstall(GroupReplica replica, SnapshotInstall install)
    {
        replica.ReplaceStore(install.Gaps);
        replica.StaleIndex = install.StaleIndex;
        replica.RaftLogStart = install.Index;
        replica.RaftLogEndAtStop = Math.Min(lastRaftIndex, install.LastAcceptedIndex);
        replica.AppliedWritesAtStop = CountWritesUpTo(replica.RaftLogEndAtStop);
        replica.Install = null;
    }

    private bool CanConfirmEntry(ulong nodeId) => replicas.GetValueOrDefault(nodeId)?.Install is { } install
        ? lastRaftIndex < install.LastAcceptedIndex
        : IsLive(nodeId);

    // Includes the writes that wait for the end of an install.
    private int CountReceivedWrites(GroupReplica replica) =>
        replica.Install is { } install ? CountWritesUpTo(install.LastAcceptedIndex) : CountAppliedWrites(replica);
}
