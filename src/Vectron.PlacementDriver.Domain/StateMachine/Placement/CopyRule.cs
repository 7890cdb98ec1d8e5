using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Keeps a move from removing a replica whose vectors may still be needed. The rule is checked when the move is
/// planned, and again just before the move removes its source. Each time, <see cref="ReplacementRating"/> says how far
/// the new replica can be trusted, and <see cref="RemovalTable"/> decides. The class also explains why a replica is
/// kept, and tells an overdue move whether its new replica may still be proven.
/// </summary>
/// <remarks>Clusters at older feature levels use <c>Level3CopyRule</c> or <c>Level4CopyRule</c> in places.</remarks>
internal static class CopyRule
{
    // How often a move's phase may time out while it waits for its new replica to be proven. The proof may never come:
    // vector counts can be compared only in a pause between writes, which a busy shard may never have.
    private const int MaxProofTimeouts = 2;

    /// <summary>Whether a new replica might never be proven, so that it must be treated as possibly empty.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null if none is chosen yet.</param>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null)
    {
        if (UsesLevel3Rules(state))
        {
            return Level3CopyRule.NewReplicaMayBeEmpty(state, shard, target);
        }

        return ReplacementRating.MayStayUnproven(state, shard, target);
    }

    /// <summary>Whether a move may start to replace or remove a replica.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="kind">The reason for the move.</param>
    /// <param name="sourceId">The worker that would lose its replica.</param>
    /// <param name="target">The worker that would get a replica; null for none, or if none is chosen yet.</param>
    public static bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
    {
        if (UsesLevel3Rules(state))
        {
            return Level3CopyRule.MayReplace(state, shard, kind, sourceId, target);
        }

        var onlyAddsReplica = sourceId == 0;
        if (onlyAddsReplica)
        {
            return true;
        }

        var source = state.GetReplica(shard, sourceId);
        var replacement = ReplacementRating.Predict(source, kind, target);
        return RemovalTable.Decide(source, replacement).AllowsRemoval();
    }

    /// <summary>Explains why <see cref="MayReplace"/> does not allow a replica to be replaced.</summary>
    public static CodedMessage ExplainWhyKept(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        var obstacle = FindMarkObstacle(state, shard, workerId) ?? SurplusRule.FindObstacle(replica);
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (!UsesLevel3Rules(state) && HasSurplus(shard))
        {
            var provenCount = RemovalTable.CountProvenOthers(replica);
            return MessageCode.TooFewProvenCopies.With(shard.Id, workerId, provenCount, shard.ReplicationFactor);
        }

        return MessageCode.CopyUnproven.With(shard.Id);
    }

    /// <summary>Explains why a scrub's marks prevent a replica's removal; null if they do not.</summary>
    public static CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!IsKeptForMark(state, shard, workerId))
        {
            return null;
        }

        return !UsesLevel4Rules(state) && AreAllMarked(state, shard)
            ? MessageCode.AllReplicasMarked.With(shard.Id)
            : MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id);
    }

    /// <summary>
    /// Whether scrubs have marked every replica whose disk is not lost. Refilling one replica from another would then
    /// overwrite vectors that only the refilled replica holds.
    /// </summary>
    public static bool AreAllMarked(IPlacementState state, Shard shard)
    {
        var hasMarkedReplica = shard.FindMarkedReplica() != 0;
        return hasMarkedReplica && !HasUnmarkedReplicaWithDisk(state, shard);
    }

    /// <summary>Whether a replica would be kept if its worker went silent, because its replacement might be empty.</summary>
    public static bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        if (UsesLevel3Rules(state))
        {
            return Level3CopyRule.IsKeptWhileSilent(state, shard, workerId);
        }

        var replica = state.GetReplica(shard, workerId);
        var replacement = ReplacementRating.RateIfSourceLeavesFirst(state, shard, targetIfChosen: null);
        return !RemovalTable.Decide(replica, replacement).AllowsRemoval();
    }

    /// <summary>Finds the reason why the source of a move must not leave the shard yet; null if it may.</summary>
    public static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (UsesLevel3Rules(state))
        {
            return Level3CopyRule.FindObstacleToLeaving(state, shard, move);
        }

        var source = state.GetReplica(shard, move.SourceId);
        var target = state.GetReplica(shard, move.TargetId);
        var hasTargetJoined = shard.Replicas.Contains(move.TargetId);
        var verdict = RemovalTable.Decide(source, ReplacementRating.RateNow(source, target, hasTargetJoined));
        if (verdict.AllowsRemoval())
        {
            return null;
        }

        if (verdict == RemovalVerdict.KeptAsUnproven && hasTargetJoined)
        {
            return MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id);
        }

        return ExplainWhyKept(state, shard, move.SourceId);
    }

    /// <summary>
    /// Whether a move's new replica is already proven, or may still be proven. An overdue move then keeps waiting,
    /// because a rollback would remove the replica from its group for good.
    /// </summary>
    public static bool IsOrMayBecomeProven(in Replica target)
    {
        if (UsesLevel4Rules(target.State))
        {
            return Level4CopyRule.IsOrMayBecomeProven(target, MaxProofTimeouts);
        }

        if (target.IsDiskLost)
        {
            return false;
        }

        if (target.Reason == CopyReason.None)
        {
            return true;
        }

        var isProvable = target.Reason switch
        {
            // A clean scrub can clear a doubt.
            CopyReason.Doubt => true,

            // Equal vector counts can prove a late copy.
            CopyReason.Late => target.VectorCount is not null,
            _ => false,
        };
        return isProvable && target.Shard.Move!.Attempts < MaxProofTimeouts;
    }

    /// <summary>
    /// Whether the move's new replica caught up but could not be proven. Called when the move is rolled back.
    /// </summary>
    public static bool HasCopyFailed(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!CopyProof.IsRequired(state) || move.Phase != MovePhase.RemovalDue)
        {
            return false;
        }

        var target = state.GetReplica(shard, move.TargetId);
        return UsesLevel4Rules(state) ? Level4CopyRule.IsUnproven(target) : target.Reason != CopyReason.None;
    }

    // True at feature level 3 and below.
    private static bool UsesLevel3Rules(IPlacementState state) => state.FeatureLevel < FeatureLevels.ProvenRemovals;

    // True at feature level 4 and below.
    private static bool UsesLevel4Rules(IPlacementState state) => state.FeatureLevel < FeatureLevels.CopyReasons;

    private static bool HasSurplus(Shard shard)
    {
        // During a move, the shard may have both the source and the target. That extra replica is not surplus.
        var isMovingToTarget = shard.Move is { HasTarget: true };
        return shard.Replicas.Length > shard.ReplicationFactor && !isMovingToTarget;
    }

    private static bool IsKeptForMark(IPlacementState state, Shard shard, ulong workerId)
    {
        if (UsesLevel3Rules(state))
        {
            return !Level3CopyRule.DoMarksAllowRemoval(state, shard, workerId);
        }

        // The table checks the marks before it looks at the replacement, so any rating gives the same answer.
        var replica = state.GetReplica(shard, workerId);
        return RemovalTable.Decide(replica, Replacement.None) == RemovalVerdict.KeptForMark;
    }

    private static bool HasUnmarkedReplicaWithDisk(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { IsMarked: false, IsDiskLost: false });
}
