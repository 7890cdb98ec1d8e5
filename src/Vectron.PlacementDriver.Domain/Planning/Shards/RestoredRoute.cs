using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Builds routes during the freeze after a restore. A restore raises every shard's epoch, but workers learn the new
/// epochs only when the freeze ends. Until then, a route carries the epoch that its workers report.
/// </summary>
internal static class RestoredRoute
{
    /// <summary>Builds a route among the given replicas; null if their epoch is not known to be safe.</summary>
    public static ShardStatus? Find(PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> replicas)
    {
        if (snapshot.Freeze?.EpochsRaisedBy is not { } raisedBy || shard.Sealed || shard.LeaderId == 0)
        {
            return null;
        }

        var savedEpoch = shard.Epoch - raisedBy;
        var members = shard.Reported?.Members ?? InferMembers();

        // The route uses only the members that have reported an epoch, and of those, only the ones at the leader's
        // epoch.
        var running = replicas.RemoveAll(worker => !members.Contains(worker.Id) || GetEpoch(worker) == 0);
        var leader = ShardRouter.ChooseLeader(running, shard.LeaderId);
        if (leader is null || !IsEpochOfMembership(shard, savedEpoch, members, GetEpoch(leader)))
        {
            return null;
        }

        return new ShardStatus(
            shard with { LeaderId = leader.Id, Published = new Membership(GetEpoch(leader), shard.Replicas) },
            leader,
            running.RemoveAll(worker => GetEpoch(worker) != GetEpoch(leader)),
            snapshot.HasLeader(shard));

        ulong GetEpoch(Worker worker) => shard.GetReportedEpoch(worker.Id);

        // If all replicas still have the backup's epoch, none of them has changed the members.
        ImmutableArray<ulong> InferMembers() =>
            shard.Replicas.All(id => shard.GetReportedEpoch(id) == savedEpoch) ? shard.Replicas : [];
    }

    // Whether membership changes alone explain a reported epoch. Each member that joined or left since the backup
    // raised the epoch by one. A higher epoch is unsafe, because a deletion or a split may have raised it to stop
    // requests. If the backup caught a move in progress, the group may have had any of that move's memberships, so the
    // changes are counted from the most similar membership.
    private static bool IsEpochOfMembership(Shard shard, ulong savedEpoch, ImmutableArray<ulong> members, ulong epoch)
    {
        var earlier = shard.Move?.Earlier ?? [];

        // An epoch below the backup's epoch is safe only if it belongs to an earlier membership of that move.
        if (epoch < savedEpoch)
        {
            return earlier.Any(membership => membership.Epoch == epoch);
        }

        var savedMemberships = earlier.Select(membership => membership.Replicas).Append(shard.Replicas);
        return epoch - savedEpoch <= (ulong)savedMemberships.Min(CountChangesSince);

        int CountChangesSince(ImmutableArray<ulong> saved) =>
            saved.Count(id => !members.Contains(id)) + members.Count(id => !saved.Contains(id));
    }
}
