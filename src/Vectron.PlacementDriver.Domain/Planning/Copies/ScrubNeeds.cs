using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Finds out whether a shard is waiting for a scrub that compares all its copies. Such a scrub is needed to prove that
/// a distrusted copy holds all vectors, and before a surplus replica (one beyond the replication factor) is removed.
/// </summary>
public static class ScrubNeeds
{
    /// <summary>
    /// Returns the revision at or after which a scrub must begin to meet the shard's needs. Null if neither a
    /// distrusted copy nor a removal is waiting for a scrub.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        long? revision = FindRevisionForRemoval(state, shard);
        foreach (var record in shard.CopyRecords ?? [])
        {
            if (CanScrubProve(state, shard, record.WorkerId)
                && !WasComparedSince(shard, record.Revision, record.WorkerId))
            {
                // The highest revision wins. The maximum starts at 1, the first revision, which any scrub satisfies.
                revision = Math.Max(revision ?? 1, record.Revision);
            }
        }

        return revision;
    }

    /// <summary>Says whether the removal of a shard's surplus replicas still needs a scrub.</summary>
    public static SurplusCheck GetSurplusCheck(IPlacementState state, Shard shard)
    {
        if (shard.Surplus is { AcceptsLoss: true })
        {
            return SurplusCheck.Waived;
        }

        if (!SurplusRule.NeedsScrub(state, shard))
        {
            return SurplusCheck.None;
        }

        var awaitsScrub = !SurplusRule.WasCompared(state, shard)
            || ExplainWaitingRemoval(state, shard)?.Code == MessageCode.RemovalAwaitsScrub;
        return awaitsScrub ? SurplusCheck.Due : SurplusCheck.Done;
    }

    /// <summary>
    /// Explains why removing the next surplus replica might lose vectors. Null if that replica may go, if the shard has
    /// no surplus replica, or if another kind of move is in progress.
    /// </summary>
    public static CodedMessage? ExplainWaitingRemoval(IPlacementState state, Shard shard)
    {
        var hasSurplus = shard.Replicas.Length > shard.ReplicationFactor;
        var hasOtherMove = shard.Move is { Kind: not MoveKind.Trim };
        if (!hasSurplus || hasOtherMove)
        {
            return null;
        }

        var nextToGo = state.GetReplicas(shard).MaxBy(RankForRemoval);
        var mayGo = CopyRule.MayReplace(state, shard, MoveKind.Trim, nextToGo.WorkerId, target: null);
        return mayGo ? null : CopyRule.ExplainWhyKept(state, shard, nextToGo.WorkerId);
    }

    /// <summary>
    /// Returns a sort key that is highest for the worst copy, which is removed first. The elements are compared in
    /// order, and true is higher than false.
    /// </summary>
    internal static (
        bool IsNotComplete,
        bool IsNotNearlyComplete,
        bool IsNewcomer,
        bool IsMarked,
        bool IsUnproven,
        int BetterCopyCount,
        bool HasPoorIndex) RankForRemoval(Replica replica) => (
        !replica.IsComplete,
        !replica.IsNearlyComplete,
        replica.IsNewcomer,
        replica.IsMarked && replica.State.FeatureLevel >= Upgrades.FeatureLevels.CopyReasons,
        !replica.IsProven,
        SurplusRule.CountBetterCopies(replica),
        replica.HasPoorIndex);

    private static bool WasComparedSince(Shard shard, long revision, ulong workerId) =>
        shard.Scrub is { } scrub && scrub.Covers(revision, [workerId]);

    private static bool CanScrubProve(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Replicas.Contains(workerId))
        {
            return false;
        }

        var replica = state.GetReplica(shard, workerId);
        return replica is { IsCatchingUp: false, IsDiskLost: false } && CopyProof.CanScrubProve(replica);
    }

    // Returns the revision at or after which a scrub must begin for the next removal; null if no scrub is due.
    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard)
    {
        if (GetSurplusCheck(state, shard) != SurplusCheck.Due || shard.Move is { Phase: MovePhase.Removing })
        {
            return null;
        }

        // A scrub is due, so an earlier comparison no longer counts. If a replica has left since that comparison, the
        // removals are making progress, so ask for a newer revision.
        var lostReplicaSinceScrub = SurplusRule.WasCompared(state, shard)
            && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);
        if (lostReplicaSinceScrub)
        {
            return shard.Scrub!.ComparedRevision + 1;
        }

        // Otherwise ask for the surplus's revision, or for the first revision (1) if none is recorded. Ask for the same
        // revision even if a scrub has met it and then expired. ScrubSchedule gives priority once for each revision, so
        // asking for a newer one would give a paused removal priority again and again.
        return Math.Max(1, shard.Surplus?.Revision ?? 0);
    }
}
