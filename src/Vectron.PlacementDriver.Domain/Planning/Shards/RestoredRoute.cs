using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Builds routes during the freeze after a restore. A restore raises every shard's epoch, but workers learn the new
/// epochs only when the freeze ends. Until then, a route carries the epoch that its workers report.
/// </summary>
/// <remarks>
/// A reported epoch is safe only if membership changes explain it. If the backup has epoch 5 and one member has joined
/// since, then 6 is safe. 7 is not, because a deletion or a split may have raised the epoch to stop requests.
/// </remarks>
internal static class RestoredRoute
{
    /// <summary>Builds a route to some of the candidates; null if their epoch is not known to be safe.</summary>
    public static ShardStatus? Find(PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> candidates)
    {
        if (snapshot.Freeze?.EpochsRaisedBy is not { } raisedBy)
        {
            return null;
        }

        var hasHadLeader = shard.LeaderId != 0;
        if (shard.Sealed || !hasHadLeader)
        {
            return null;
        }

        var backupEpoch = shard.Epoch - raisedBy;
        if (FindCurrentMembers(shard, backupEpoch) is not { } members)
        {
            return null;
        }

        // If the shard's leader is not a reporting member, another one stands in for it.
        var reportingMembers = candidates.RemoveAll(worker => !IsReportingMember(shard, members, worker.Id));
        if (ShardRouter.ChooseLeader(reportingMembers, shard.LeaderId) is not { } leader)
        {
            return null;
        }

        var epoch = shard.GetReportedEpoch(leader.Id);
        if (!IsSafeEpoch(shard, backupEpoch, members, epoch))
        {
            return null;
        }

        // A route has a single epoch, so it leaves out the members that report another epoch than the leader.
        var targets = reportingMembers.RemoveAll(worker => shard.GetReportedEpoch(worker.Id) != epoch);
        var routedShard = shard with { LeaderId = leader.Id, Published = new Membership(epoch, shard.Replicas) };
        return new ShardStatus(routedShard, leader, targets, IsReady: snapshot.HasLeader(shard));
    }

    // Shard.Replicas is from the backup, and the group may have changed since. Returns null if its members are unknown.
    private static ImmutableArray<ulong>? FindCurrentMembers(Shard shard, ulong backupEpoch)
    {
        if (shard.Reported is { } leaderReport)
        {
            return leaderReport.Members;
        }

        // If all replicas still have the backup's epoch, the members have not changed.
        foreach (var id in shard.Replicas)
        {
            if (shard.GetReportedEpoch(id) != backupEpoch)
            {
                return null;
            }
        }

        return shard.Replicas;
    }

    // The reported epoch is 0 until the worker has reported an epoch.
    private static bool IsReportingMember(Shard shard, ImmutableArray<ulong> members, ulong workerId) =>
        members.Contains(workerId) && shard.GetReportedEpoch(workerId) != 0;

    private static bool IsSafeEpoch(Shard shard, ulong backupEpoch, ImmutableArray<ulong> members, ulong epoch)
    {
        // If the backup caught a move in progress, the group may not have reached Shard.Replicas yet. The move lists
        // the earlier memberships that the group may still have had. Their epochs are safe too.
        var earlier = shard.Move?.Earlier ?? [];
        if (epoch < backupEpoch)
        {
            return earlier.Any(membership => membership.Epoch == epoch);
        }

        // Each member that joined or left since the backup explains one step of the epoch. Only certain changes count,
        // so compare with the membership in the backup that is closest to the current one.
        var backupMemberships = earlier.Select(membership => membership.Replicas).Append(shard.Replicas);
        var fewestChanges = backupMemberships.Min(inBackup => CountChanges(inBackup, members));
        return epoch - backupEpoch <= (ulong)fewestChanges;
    }

    private static int CountChanges(ImmutableArray<ulong> inBackup, ImmutableArray<ulong> current)
    {
        var leftCount = inBackup.Count(id => !current.Contains(id));
        var joinedCount = current.Count(id => !inBackup.Contains(id));
        return leftCount + joinedCount;
    }
}
