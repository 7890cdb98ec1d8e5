using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Rank = (
    Vectron.PlacementDriver.Planning.Routes.RouteTier Tier,
    bool IsBehind,
    bool IsSuspect,
    bool IsLeaving,
    bool MayBeStopped,
    bool IsDoubted);

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Ranks a shard's replicas for routing. The lowest rank is the best. The <see cref="RouteTier"/> decides first. The
/// flags then break ties in order, and false beats true. For example, if two replicas are both lagging, the one whose
/// worker is not suspect wins. The last tie-break compares copies in pairs, so it is no part of the rank.
/// </summary>
internal static class RouteRanking
{
    private static readonly Rank BestPossibleRank =
        (RouteTier.Complete, IsBehind: false, IsSuspect: false, IsLeaving: false, MayBeStopped: false,
            IsDoubted: false);

    private static readonly Rank WorstPossibleRank =
        (RouteTier.Removed, IsBehind: true, IsSuspect: true, IsLeaving: true, MayBeStopped: true, IsDoubted: true);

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

    /// <summary>Returns the workers of all replicas that share the shard's best rank, and win its tie-break.</summary>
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

        var tied = bestReplicas.DrainToImmutable();
        return shard.Scrub?.Differences is null ? tied : KeepFullestCopies(snapshot, shard, tied);
    }

    private static ImmutableArray<Worker> KeepFullestCopies(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> tied)
    {
        Replica[] distrusted =
            [.. tied.Select(worker => snapshot.GetReplica(shard, worker)).Where(replica => replica.HasEvidence)];
        var outdone = distrusted.Where(copy => distrusted.Any(other => ScrubDifferences.IsOutdoneBy(copy, other)));
        var fullest = tied.RemoveRange(outdone.Select(copy => copy.Worker!), ReferenceEqualityComparer.Instance);

        // Samples can make copies outdo each other in a circle.
        return fullest.IsEmpty ? tied : fullest;
    }

    private static Rank GetRank(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var replica = snapshot.GetReplica(shard, worker);
        var tier = GetTier(replica);
        var mayBeStopped = worker.MayBeStoppedForMaintenance;
        return (tier, replica.IsBehind, worker.IsSuspect, replica.IsLeaving, mayBeStopped, DoesDoubtCount(replica));
    }

    // One election can give all sound copies a doubt, and spare the damaged one. So a doubt counts only beside a proven
    // majority.
    private static bool DoesDoubtCount(in Replica replica)
    {
        if (replica is not { Reason: CopyReason.Doubt, IsProven: false }
            || replica.State.FeatureLevel < Level12.CutOffFollowers)
        {
            return false;
        }

        var provenCount = replica.State.GetReplicas(replica.Shard).Count(static other => other.IsProven);
        return provenCount > replica.Shard.Replicas.Length / 2;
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
        var hasCompleteCopy = replica.Copy == CopyHealth.Credible;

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

        return replica.HasPoorIndex ? RouteTier.PoorIndex : RouteTier.Complete;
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

        return NamesNoLeader(replica) ? RouteTier.IncompleteOutside : RouteTier.Incomplete;
    }

    private static bool NamesNoLeader(in Replica replica) => replica.LeaderView == 0;
}
