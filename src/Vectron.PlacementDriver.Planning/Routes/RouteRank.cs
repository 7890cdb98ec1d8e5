using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// How well a replica suits a route. The parts decide in their order, and each lists its best value first. So the
/// default is the best possible rank.
/// </summary>
internal readonly record struct RouteRank(
    RouteRank.Risk Group, RouteRank.Vectors Contents, RouteRank.Contact Reach, RouteRank.Drawback Drawbacks)
{
    /// <summary>What a call risks. A failed call is better than a search of an empty copy.</summary>
    internal enum Risk
    {
        None,
        CallMayFail,
        MayLackVectors,
    }

    /// <summary>What is known about the copy's vectors.</summary>
    internal enum Vectors
    {
        /// <summary>Nothing but a doubt speaks against the copy.</summary>
        Credible,

        /// <summary>The copy is unverified, but a scrub has since found nothing missing.</summary>
        Compared,

        /// <summary>The copy is credible, but its count is outvoted, or it lacked what a sound copy holds.</summary>
        Differing,

        /// <summary>
        /// The copy is marked, but had 90 % of its sample right. It still serves, so that one missing vector does not
        /// make a shard depend on a single machine.
        /// </summary>
        NearlyComplete,

        /// <summary>Any number of vectors may be missing.</summary>
        Unknown,
    }

    /// <summary>Whether the replica answers.</summary>
    internal enum Contact
    {
        Answers,

        /// <summary>The replica opens its data, is cut off from its group, or awaits an election.</summary>
        NamesNoLeader,

        /// <summary>The replica hangs, or is still catching up.</summary>
        Stalls,

        /// <summary>The worker is silent or down, or does not run the replica.</summary>
        Silent,

        /// <summary>The group has removed the replica, so it will never serve again.</summary>
        Removed,
    }

    /// <summary>Each drawback weighs more than all those above it together.</summary>
    [Flags]
    internal enum Drawback
    {
        None = 0,
        Doubt = 1,
        Maintenance = 2,
        PoorIndex = 4,
        Leaving = 8,
        PoorIndexOfLesserCopy = 16,
        Suspect = 32,
        Behind = 64,
    }

    /// <summary>Ranks a replica whose worker is listed.</summary>
    public static RouteRank Of(in Replica replica)
    {
        var reach = GetReach(replica);
        var contents = GetContents(replica, reach);
        var drawbacks = GetDrawbacks(replica);
        if (contents == Vectors.Unknown)
        {
            return new(Risk.MayLackVectors, contents, reach, drawbacks);
        }

        // While it installs a snapshot, its searches find nothing, whatever else is known about it.
        if (drawbacks.HasFlag(Drawback.Behind))
        {
            return new(Risk.MayLackVectors, Contents: default, Reach: default, drawbacks);
        }

        // Among replicas that may not answer, the best chance of an answer matters more than a scrub's findings.
        if (reach != Contact.Answers || drawbacks.HasFlag(Drawback.Suspect))
        {
            return new(Risk.CallMayFail, Contents: default, reach, drawbacks);
        }

        return new(Risk.None, contents, reach, drawbacks | WeighIndex(replica, contents));
    }

    /// <summary>Whether routes prefer this rank to another.</summary>
    public bool IsBetterThan(RouteRank other) =>
        (Group, Contents, Reach, Drawbacks).CompareTo((other.Group, other.Contents, other.Reach, other.Drawbacks)) < 0;

    private static Contact GetReach(in Replica replica)
    {
        if (RemovedReplicas.Include(replica.Shard, replica.WorkerId))
        {
            return Contact.Removed;
        }

        return replica.ExpectedHealth switch
        {
            ReplicaHealth.Live => replica.LeaderView == 0 ? Contact.NamesNoLeader : Contact.Answers,
            ReplicaHealth.Hung or ReplicaHealth.CatchingUp => Contact.Stalls,
            _ => Contact.Silent,
        };
    }

    private static Vectors GetContents(in Replica replica, Contact reach)
    {
        var isFilling = reach == Contact.Stalls && replica.IsCatchingUp;
        if (reach == Contact.Removed || isFilling)
        {
            return Vectors.Unknown;
        }

        if (!replica.HasEvidence)
        {
            var differs = replica.HasOutlyingCount || ScrubDifferences.HasBetterCopyThatCanServe(replica);
            return differs ? Vectors.Differing : Vectors.Credible;
        }

        // A scrub speaks for a distrusted copy only while that copy follows its group.
        if (reach != Contact.Answers || !replica.TakesPart)
        {
            return Vectors.Unknown;
        }

        if (ScrubDifferences.HasPassedScrubSinceDistrust(replica))
        {
            return Vectors.Compared;
        }

        return replica.IsNearlyComplete ? Vectors.NearlyComplete : Vectors.Unknown;
    }

    private static Drawback GetDrawbacks(in Replica replica) =>
        (replica.IsBehind ? Drawback.Behind : Drawback.None)
        | (replica.Worker!.IsSuspect ? Drawback.Suspect : Drawback.None)
        | (replica.IsLeaving ? Drawback.Leaving : Drawback.None)
        | (replica.Worker.MayBeStoppedForMaintenance ? Drawback.Maintenance : Drawback.None)
        | (DoesDoubtCount(replica) ? Drawback.Doubt : Drawback.None);

    private static Drawback WeighIndex(in Replica replica, Vectors contents) => contents switch
    {
        _ when !replica.HasPoorIndex => Drawback.None,
        Vectors.Credible when !replica.IsLeaving => Drawback.PoorIndex,
        Vectors.Compared or Vectors.Differing => Drawback.PoorIndexOfLesserCopy,
        _ => Drawback.None,
    };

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
}
