using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Builds routes during the freeze after a restore. A restore raises every shard's epoch, but workers learn the new
/// epochs only when the freeze ends. Until then, a route carries the epoch that its workers report.
/// </summary>
/// <remarks>
/// A reported epoch is safe only if membership changes explain it. If the backup has epoch 5 and one member has joined
/// since, then 6 is safe. 7 is not, because a deletion or a split may have raised the epoch to stop requests.
/// 4 is safe only if the backup was taken during a move, and 4 was an earlier epoch of that move: the group lagged.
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

        // The shard's replicas and its move are those of the backup. The group may have changed since.
        var backupEpoch = shard.Epoch - raisedBy;
        if (FindCurrentMembers(shard, backupEpoch) is not { } currentMembers)
        {
            return null;
        }

        // If the shard's leader is not a reporting member, another one stands in for it.
        var reportingMembers = candidates.RemoveAll(worker => !IsReportingMember(shard, currentMembers, worker.Id));
        if (ShardRouter.ChooseRouteLeader(reportingMembers, shard.LeaderId) is not { } routeLeader)
        {
            return null;
        }

        var reportedEpoch = shard.GetReportedEpoch(routeLeader.Id);
        var isEpochSafe = reportedEpoch < backupEpoch
            ? IsEarlierEpochOfMove(shard, reportedEpoch)
            : reportedEpoch - backupEpoch <= CountMemberChangesSinceBackup(shard, currentMembers);
        if (!isEpochSafe)
        {
            return null;
        }

        // A route has a single epoch, so it leaves out the members that report another epoch than its leader.
        var targets = reportingMembers.RemoveAll(worker => shard.GetReportedEpoch(worker.Id) != reportedEpoch);
        var routedShard = WithLeaderAndEpoch(shard, routeLeader.Id, reportedEpoch);
        return new ShardStatus(routedShard, routeLeader, targets, IsReady: snapshot.HasLeader(shard));
    }

    // Returns null if the members are unknown.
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
    private static bool IsReportingMember(Shard shard, ImmutableArray<ulong> currentMembers, ulong workerId) =>
        currentMembers.Contains(workerId) && shard.GetReportedEpoch(workerId) != 0;

    private static bool IsEarlierEpochOfMove(Shard shard, ulong epoch) =>
        GetEarlierMemberships(shard).Any(membership => membership.Epoch == epoch);

    // It is unknown which membership the group had at the backup, so assume the one that needs the fewest changes.
    private static ulong CountMemberChangesSinceBackup(Shard shard, ImmutableArray<ulong> currentMembers)
    {
        var possibleAtBackup = GetEarlierMemberships(shard).Select(earlier => earlier.Replicas).Append(shard.Replicas);
        return (ulong)possibleAtBackup.Min(atBackup => CountChanges(atBackup, currentMembers));
    }

    private static ImmutableArray<Membership> GetEarlierMemberships(Shard shard) => shard.Move?.Earlier ?? [];

    private static int CountChanges(ImmutableArray<ulong> atBackup, ImmutableArray<ulong> current)
    {
        var leftCount = atBackup.Count(id => !current.Contains(id));
        var joinedCount = current.Count(id => !atBackup.Contains(id));
        return leftCount + joinedCount;
    }

    // Gateways get the published membership. Its replicas are the backup's, but gateways call only the targets.
    private static Shard WithLeaderAndEpoch(Shard shard, ulong leaderId, ulong epoch) =>
        shard with { LeaderId = leaderId, Published = new Membership(epoch, shard.Replicas) };
}
