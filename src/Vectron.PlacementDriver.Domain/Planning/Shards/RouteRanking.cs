using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers;
using Rank = (
    Vectron.PlacementDriver.Domain.Shards.RouteTier Tier,
    bool IsBehind,
    bool IsSuspect,
    bool IsLeaving,
    bool MayBeStopped);

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Ranks a shard's replicas for routing. The lowest rank is the best. The <see cref="RouteTier"/> decides first. The
/// flags then break ties in order, and false beats true. For example, if two replicas are both lagging, the one whose
/// worker is not suspect wins.
/// </summary>
internal static class RouteRanking
{
    private static readonly Rank BestPossibleRank =
        (RouteTier.Complete, IsBehind: false, IsSuspect: false, IsLeaving: false, MayBeStopped: false);

    private static readonly Rank WorstPossibleRank =
        (RouteTier.Removed, IsBehind: true, IsSuspect: true, IsLeaving: true, MayBeStopped: true);

    /// <summary>Returns the shard's leader if it has the best possible rank; otherwise null.</summary>
    public static Worker? FindLeaderIfBestRanked(PlacementSnapshot snapshot, Shard shard)
    {
        if (!shard.Replicas.Contains(shard.LeaderId))
        {
            return null;
        }

        var leader = snapshot.FindWorker(shard.LeaderId);
        var isBestRanked = leader is not null && GetRank(snapshot, shard, leader) == BestPossibleRank;
        return isBestRanked ? leader : null;
    }

    /// <summary>Returns the workers of all replicas that share the shard's best rank.</summary>
    public static ImmutableArray<Worker> FindBestReplicas(PlacementSnapshot snapshot, Shard shard)
    {
        var bestReplicas = ImmutableArray.CreateBuilder<Worker>(shard.Replicas.Length);
        var bestRank = WorstPossibleRank;
        foreach (var id in shard.Replicas)
        {
            if (snapshot.FindWorker(id) is not { } worker)
            {
                continue;
            }

            var rank = GetRank(snapshot, shard, worker);
            if (rank.CompareTo(bestRank) < 0)
            {
                bestRank = rank;
                bestReplicas.Clear();
            }

            if (rank == bestRank)
            {
                bestReplicas.Add(worker);
            }
        }

        return bestReplicas.DrainToImmutable();
    }

    private static Rank GetRank(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var replica = snapshot.GetReplica(shard, worker);
        var tier = GetTier(replica);
        return (tier, replica.IsBehind, worker.IsSuspect, replica.IsLeaving, worker.MayBeStoppedForMaintenance);
    }

    private static RouteTier GetTier(in Replica replica)
    {
        if (RemovedReplicas.Include(replica.Shard, replica.WorkerId))
        {
            return RouteTier.Removed;
        }

        // Being behind never improves a replica's tier.
        var tier = GetTierByHealthAndCopy(replica);
        return tier < RouteTier.Behind && replica.IsBehind ? RouteTier.Behind : tier;
    }

    private static RouteTier GetTierByHealthAndCopy(in Replica replica)
    {
        var hasCompleteCopy = replica.Copy == CopyHealth.Complete;

        // ExpectedHealth assumes that a replica runs if it claims to lead, or if its shard has never had a leader.
        return replica.ExpectedHealth switch
        {
            ReplicaHealth.Live when hasCompleteCopy => GetLiveTierOfCompleteCopy(replica),
            ReplicaHealth.Live => GetLiveTierOfUnverifiedOrIncompleteCopy(replica),
            ReplicaHealth.Hung when hasCompleteCopy => RouteTier.Hung,
            ReplicaHealth.Hung or ReplicaHealth.CatchingUp => RouteTier.Lagging,
            ReplicaHealth.Silent or ReplicaHealth.Stopped or ReplicaHealth.Dead when hasCompleteCopy =>
                RouteTier.Silent,
            _ => RouteTier.Unusable,
        };
    }

    private static RouteTier GetLiveTierOfCompleteCopy(in Replica replica)
    {
        // The worst tier that applies is the result, so the tests run from worst to best.
        if (NamesNoLeader(replica))
        {
            return RouteTier.Outside;
        }

        if (replica.Worker!.IsSuspect)
        {
            return RouteTier.Suspect;
        }

        if (ScrubDifferences.HasBetterCopyThatCanServe(replica))
        {
            return replica.HasPoorIndex ? RouteTier.DifferingWithPoorIndex : RouteTier.Differing;
        }

        if (replica.IsLeaving)
        {
            return RouteTier.Leaving;
        }

        if (replica.HasPoorIndex)
        {
            return RouteTier.PoorIndex;
        }

        // Only the rules in Legacy/ make a copy without evidence wait after a restart.
        var awaitsCheckAfterRestart = !replica.IsComplete;
        return awaitsCheckAfterRestart ? RouteTier.Restarted : RouteTier.Complete;
    }

    private static RouteTier GetLiveTierOfUnverifiedOrIncompleteCopy(in Replica replica)
    {
        if (replica.TakesPart && ScrubDifferences.HasPassedScrubSinceDistrust(replica))
        {
            return replica.HasPoorIndex ? RouteTier.ComparedWithPoorIndex : RouteTier.Compared;
        }

        if (replica is { IsNearlyComplete: true, TakesPart: true })
        {
            return RouteTier.NearlyComplete;
        }

        if (NamesNoLeader(replica))
        {
            return RouteTier.IncompleteOutside;
        }

        return ScrubDifferences.LacksWritesFromBeforeItJoined(replica) ? RouteTier.StartedEmpty : RouteTier.Incomplete;
    }

    private static bool NamesNoLeader(in Replica replica) => replica.LeaderView == 0;
}
