using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Finds out whether a shard is waiting for a scrub that compares all its copies. Such a scrub is needed to prove that
/// a distrusted copy holds all vectors, and before a surplus replica (one beyond the replication factor) is removed.
/// </summary>
public static class ScrubNeeds
{
    // Every scrub begins at or after this revision.
    private const long FirstRevision = 1;

    /// <summary>
    /// Returns the revision at or after which a scrub must begin to meet the shard's needs. Null if neither a
    /// distrusted copy nor a removal is waiting for a scrub.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        var revisionForRemoval = FindRevisionForRemoval(state, shard);
        var isScrubWanted = revisionForRemoval is not null;
        var revision = revisionForRemoval ?? FirstRevision;
        foreach (var record in shard.CopyRecords ?? [])
        {
            var isCopyWaiting = CanScrubProve(state, shard, record.WorkerId) && !WasComparedSince(shard, record);
            if (isCopyWaiting)
            {
                isScrubWanted = true;
                revision = Math.Max(revision, record.Revision);
            }
        }

        return isScrubWanted ? revision : null;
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

        if (!SurplusRule.WasCompared(state, shard))
        {
            return SurplusCheck.Due;
        }

        // A scrub has compared the copies, but it expires as writes and time pass.
        var awaitsNewerScrub = ExplainWaitingRemoval(state, shard) is { Code: MessageCode.RemovalAwaitsScrub };
        return awaitsNewerScrub ? SurplusCheck.Due : SurplusCheck.Done;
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
        bool HasPoorIndex) RankForRemoval(Replica replica)
    {
        var ranksByMarks = replica.State.FeatureLevel >= FeatureLevels.CopyReasons;
        return (
            IsNotComplete: !replica.IsComplete,
            IsNotNearlyComplete: !replica.IsNearlyComplete,
            replica.IsNewcomer,
            IsMarked: ranksByMarks && replica.IsMarked,
            IsUnproven: !replica.IsProven,
            BetterCopyCount: SurplusRule.CountBetterCopies(replica),
            replica.HasPoorIndex);
    }

    // Returns the revision at or after which a scrub must begin for the next removal; null if no scrub is due.
    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard)
    {
        var isScrubDue = GetSurplusCheck(state, shard) == SurplusCheck.Due;
        var isRemovalUnderWay = shard.Move is { Phase: MovePhase.Removing };
        if (!isScrubDue || isRemovalUnderWay)
        {
            return null;
        }

        // One removal has followed the last scrub, and the next removal needs a newer scrub.
        if (WasReplicaRemovedSinceComparison(state, shard))
        {
            return shard.Scrub!.ComparedRevision + 1;
        }

        // Surplus.Revision is when an event, such as a restart, last made earlier scrubs worthless. A scrub's expiry
        // does not raise the result: a shard whose removal is paused would then jump the scrub queue again and again.
        return shard.Surplus is { } surplus ? Math.Max(FirstRevision, surplus.Revision) : FirstRevision;
    }

    private static bool WasReplicaRemovedSinceComparison(IPlacementState state, Shard shard) =>
        SurplusRule.WasCompared(state, shard) && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);

    private static bool CanScrubProve(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Replicas.Contains(workerId))
        {
            return false;
        }

        var replica = state.GetReplica(shard, workerId);
        return replica is { IsCatchingUp: false, IsDiskLost: false } && CopyProof.CanScrubProve(replica);
    }

    private static bool WasComparedSince(Shard shard, CopyRecord record) =>
        shard.Scrub is { } scrub && scrub.Covers(record.Revision, [record.WorkerId]);
}
