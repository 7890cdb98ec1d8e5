using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Rank = (
    Vectron.PlacementDriver.Planning.Tests.Routes.TieredRank.Tier Tier,
    bool IsBehind,
    bool IsSuspect,
    bool IsLeaving,
    bool MayBeStopped,
    bool IsDoubted);

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>The order of routes as release 3.0.0 defines it: a tier, and then five flags.</summary>
internal static class TieredRank
{
    internal enum Tier
    {
        Complete,
        PoorIndex,
        Leaving,
        Compared,
        ComparedWithPoorIndex,
        Differing,
        DifferingWithPoorIndex,
        NearlyComplete,
        Suspect,
        Outside,
        Hung,
        Silent,
        Behind,
        Incomplete,
        IncompleteOutside,
        Lagging,
        Unusable,
        Removed,
    }

    public static Rank Of(in Replica replica)
    {
        var worker = replica.Worker!;
        var tier = GetTier(replica);
        var mayBeStopped = worker.MayBeStoppedForMaintenance;
        return (tier, replica.IsBehind, worker.IsSuspect, replica.IsLeaving, mayBeStopped, DoesDoubtCount(replica));
    }

    // One election can give all sound copies a doubt, and spare the damaged one. So a doubt counts only beside a proven
    // majority.
    private static bool DoesDoubtCount(in Replica replica)
    {
        if (replica is not { Reason: CopyReason.Doubt, IsProven: false })
        {
            return false;
        }

        var provenCount = replica.State.GetReplicas(replica.Shard).Count(static other => other.IsProven);
        return provenCount > replica.Shard.Replicas.Length / 2;
    }

    private static Tier GetTier(in Replica replica)
    {
        if (RemovedReplicas.Include(replica.Shard, replica.WorkerId))
        {
            return Tier.Removed;
        }

        // Being behind never improves a replica's tier.
        var tier = GetTierByHealthAndCopy(replica);
        return tier < Tier.Behind && replica.IsBehind ? Tier.Behind : tier;
    }

    private static Tier GetTierByHealthAndCopy(in Replica replica)
    {
        var hasCompleteCopy = replica.Copy == CopyHealth.Credible;

        // ExpectedHealth assumes that a replica runs if it claims to lead, or if its shard has never had a leader.
        return replica.ExpectedHealth switch
        {
            ReplicaHealth.Live when hasCompleteCopy => GetLiveTierOfCompleteCopy(replica),
            ReplicaHealth.Live => GetLiveTierOfUnverifiedOrIncompleteCopy(replica),
            ReplicaHealth.Hung when hasCompleteCopy => Tier.Hung,
            ReplicaHealth.Hung or ReplicaHealth.CatchingUp => Tier.Lagging,
            ReplicaHealth.Silent or ReplicaHealth.Stopped or ReplicaHealth.Dead when hasCompleteCopy =>
                Tier.Silent,
            _ => Tier.Unusable,
        };
    }

    private static Tier GetLiveTierOfCompleteCopy(in Replica replica)
    {
        // The worst tier that applies is the result, so the tests run from worst to best.
        if (NamesNoLeader(replica))
        {
            return Tier.Outside;
        }

        if (replica.Worker!.IsSuspect)
        {
            return Tier.Suspect;
        }

        if (ScrubDifferences.HasBetterCopyThatCanServe(replica))
        {
            return replica.HasPoorIndex ? Tier.DifferingWithPoorIndex : Tier.Differing;
        }

        if (replica.IsLeaving)
        {
            return Tier.Leaving;
        }

        return replica.HasPoorIndex ? Tier.PoorIndex : Tier.Complete;
    }

    private static Tier GetLiveTierOfUnverifiedOrIncompleteCopy(in Replica replica)
    {
        if (replica.TakesPart && ScrubDifferences.HasPassedScrubSinceDistrust(replica))
        {
            return replica.HasPoorIndex ? Tier.ComparedWithPoorIndex : Tier.Compared;
        }

        if (replica is { IsNearlyComplete: true, TakesPart: true })
        {
            return Tier.NearlyComplete;
        }

        return NamesNoLeader(replica) ? Tier.IncompleteOutside : Tier.Incomplete;
    }

    private static bool NamesNoLeader(in Replica replica) => replica.LeaderView == 0;
}
