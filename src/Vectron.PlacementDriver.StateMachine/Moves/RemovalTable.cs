using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Decides whether a replica can be removed without losing vectors. Repairs, drains, balancing, trims, manual moves and
/// rollbacks all ask this table. A <em>proven</em> replica is known to hold all vectors. <see cref="RemovalVerdict"/>
/// describes each row, and DESIGN.md gives the reasons.
/// </summary>
/// <remarks>
/// The removed replica may get a replacement. A <see cref="Replacement.Proven"/> one is proven and live before the
/// removal. An <see cref="Replacement.Assured"/> one is added after the removal, but is certain to get all vectors.
/// </remarks>
internal static class RemovalTable
{
    /// <summary>Finds the first row that applies.</summary>
    public static RemovalVerdict Decide(in Replica replica, Replacement replacement) => replica switch
    {
        { IsDiskLost: true } => RemovalVerdict.AllowedForLostDisk,
        _ when IsDiscardableInRollBack(replica) => RemovalVerdict.AllowedForRollBack,
        _ when SurplusRule.IsLossAccepted(replica) => RemovalVerdict.AllowedByAcceptedLoss,
        _ when RepairMoves.FindObstacleToRemoval(replica, replacement) is not null => RemovalVerdict.KeptForRepair,
        _ when IsKeptForDispute(replica) => RemovalVerdict.KeptForDispute,
        _ when IsKeptForMark(replica) => RemovalVerdict.KeptForMark,
        _ when IsKeptForLeader(replica) => RemovalVerdict.KeptForLeader,
        _ when IsRemovedFirstForRepair(replica) => RemovalVerdict.AllowedForRepair,
        _ when replica.State.Settings.TrustsReplicas => RemovalVerdict.AllowedByTrust,
        _ when IsKeptForScrub(replica, replacement) => RemovalVerdict.KeptForScrub,

        // From here on, a removal relies on other replicas that are proven and live.
        { IsNewcomer: true } when HasProvenOthers(replica, atLeast: 1) => RemovalVerdict.AllowedForNewcomer,
        _ when HasProvenOthers(replica, atLeast: replica.Shard.ReplicationFactor) =>
            RemovalVerdict.AllowedByProvenOthers,
        _ when replacement == Replacement.Proven => RemovalVerdict.AllowedByProvenReplacement,
        _ when replacement == Replacement.Assured && HasProvenOthers(replica, atLeast: 1) =>
            RemovalVerdict.AllowedByAssuredReplacement,

        // Nothing proves that the other replicas hold all vectors.
        _ => RemovalVerdict.KeptForLackOfProof,
    };

    /// <summary>Whether the replica may be removed.</summary>
    public static bool AllowsRemoval(this RemovalVerdict verdict) => verdict switch
    {
        RemovalVerdict.KeptForRepair or RemovalVerdict.KeptForDispute => false,
        RemovalVerdict.KeptForMark or RemovalVerdict.KeptForLeader => false,
        RemovalVerdict.KeptForScrub or RemovalVerdict.KeptForLackOfProof => false,
        _ => true,
    };

    /// <summary>
    /// Counts the other replicas that are proven and live. A replica that is not live may be missing writes.
    /// </summary>
    public static int CountProvenOthers(in Replica replica)
    {
        var replicas = replica.State.GetReplicas(replica.Shard);
        return replicas.Count(
            static other => other is { IsProven: true, IsLive: true, HasOutlyingCount: false }, replica.WorkerId);
    }

    private static bool IsDiscardableInRollBack(in Replica replica)
    {
        // The source of a rollback is the replica that the move had added.
        var move = replica.Shard.Move;
        var isBeingRolledBack = move is { IsRollBack: true } && move.SourceId == replica.WorkerId;
        if (!isBeingRolledBack)
        {
            return false;
        }

        // A target that was proven may since have become the only complete copy.
        return (replica.IsNewcomer || !IsKeptForDispute(replica))
            && (replica.State.CopyRules.MayRollBack(replica) || IsOutdatedLearner(replica) || HoldsUpRepair(replica));
    }

    // The rows below would keep it for good: no repair starts beside a move, or in a shard with a voter too many.
    private static bool HoldsUpRepair(in Replica added) =>
        added.State.FeatureLevel >= Level14.PromptRollBacks
        && (added.IsDead
            || added.IsStranded
            || added.State.GetReplicas(added.Shard).Any(static replica => replica.IsOutvoted))
        && !CopyDamage.IsDisputed(added)
        && HasProvenOthers(added, atLeast: 1);

    private static bool IsKeptForDispute(in Replica replica) =>
        replica.State.FeatureLevel >= Level14.KeptDisputes
        && CopyDamage.MayHoldLostWrites(replica)
        && !RepairConsent.AcceptsLoss(replica.Shard, replica.WorkerId);

    // The leader would send its own copy to the replacement.
    private static bool IsKeptForLeader(in Replica replica) =>
        replica.Shard.CountDifference?.FindOutlier(replica.Shard.LeaderId) is not null
        && replica is { IsLive: true, HasOutlyingCount: false };

    // It cannot get its vote, so keeping it would only keep a dead voter from being replaced.
    private static bool IsOutdatedLearner(in Replica replica) =>
        replica.Shard.LearnerId == replica.WorkerId && replica.IsBehind && HasProvenOthers(replica, atLeast: 2);

    // The row for a kept repair has checked everything.
    private static bool IsRemovedFirstForRepair(in Replica replica) =>
        RepairMoves.OnlyRemoves(replica.Shard.Move) && replica.Shard.Repair?.WorkerId == replica.WorkerId;

    private static bool IsKeptForMark(in Replica replica)
    {
        var hasShardMarkedReplica = replica.Shard.FindMarkedReplica() != 0;
        if (!hasShardMarkedReplica)
        {
            return false;
        }

        // Only a marked copy may leave such a shard, and only while another replica is proven and live.
        var isExpendable = replica.IsMarked && HasProvenOthers(replica, atLeast: 1);
        return !isExpendable;
    }

    // A surplus replica stays until a fresh scrub shows that the remaining replicas hold all its vectors. A proven
    // replacement makes that scrub unnecessary.
    private static bool IsKeptForScrub(in Replica replica, Replacement replacement) =>
        replacement != Replacement.Proven && SurplusRule.FindObstacle(replica) is not null;

    private static bool HasProvenOthers(in Replica replica, int atLeast)
    {
        // The first test is only a shortcut. It matters because health reports ask about every shard.
        return CountAllOthers(replica) >= atLeast && CountProvenOthers(replica) >= atLeast;
    }

    private static int CountAllOthers(in Replica replica)
    {
        var replicaIds = replica.Shard.Replicas;
        return replicaIds.Length - replicaIds.AsSpan().Count(replica.WorkerId);
    }
}
