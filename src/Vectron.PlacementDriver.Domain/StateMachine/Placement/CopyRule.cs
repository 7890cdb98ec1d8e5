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
/// planned, and again just before the move removes its source. This class works out what is known about the replacement
/// at that time, and <see cref="RemovalTable"/> decides.
/// </summary>
internal static class CopyRule
{
    // A new replica is proven once it reports as many vectors as a proven replica. The wait for equal counts is
    // limited, because counts can be compared only in a pause between writes, which a busy shard may never have.
    private const int MaxWaitsForEqualCounts = 2;

    /// <summary>Whether a new replica might lack vectors, or might never be proven.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null if none is chosen yet.</param>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null)
    {
        if (IsLegacy(state))
        {
            return Level3CopyRule.NewReplicaMayBeEmpty(state, shard, target);
        }

        if (!CopyProof.IsRequired(state) || WillGetAllVectors(state, shard, target))
        {
            return false;
        }

        // Equal vector counts can prove the new replica, if a proven replica reports its count. The driver no longer
        // expects such a proof once an earlier new replica of this shard has failed to get one.
        var canCountsProve = shard.CopyFailedUnixMs is null && CopyProof.HasReferenceVectorCount(state, shard);
        return !canCountsProve;
    }

    /// <summary>Whether a move may start to replace or remove a replica.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="kind">The reason for the move.</param>
    /// <param name="sourceId">The worker that would lose its replica.</param>
    /// <param name="target">The worker that would get a replica; null for none, or if none is chosen yet.</param>
    public static bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
    {
        if (IsLegacy(state))
        {
            return Level3CopyRule.MayReplace(state, shard, kind, sourceId, target);
        }

        var source = state.GetReplica(shard, sourceId);
        var replacement = Replacement.None;
        if (!source.IsLive)
        {
            // Such a source is removed before its replacement is added, so the move cannot wait for a proof.
            replacement = ForecastReplacement(state, shard, target);
        }
        else if (kind != MoveKind.Trim && !NewReplicaMayBeEmpty(state, shard, target))
        {
            // A live source stays until its replacement is proven, so it is enough that a proof is possible.
            replacement = Replacement.Proven;
        }

        // A move without a source (id 0) only adds a replica, which is always allowed.
        return sourceId == 0 || RemovalTable.Decide(source, replacement).AllowsRemoval();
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

        // A move without a target (id 0) only removes a replica. Any other move explains the extra replica.
        var isSurplus = shard.Replicas.Length > shard.ReplicationFactor && shard.Move is null or { TargetId: 0 };
        if (IsLegacy(state) || !isSurplus)
        {
            return MessageCode.CopyUnproven.With(shard.Id);
        }

        var provenCount = RemovalTable.CountProvenOthers(replica);
        return MessageCode.TooFewProvenCopies.With(shard.Id, workerId, provenCount, shard.ReplicationFactor);
    }

    /// <summary>Explains why a scrub's marks prevent a replica's removal; null if they do not.</summary>
    public static CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId)
    {
        var isKeptForMark = IsLegacy(state)
            ? !Level3CopyRule.DoMarksAllowRemoval(state, shard, workerId)
            : RemovalTable.Decide(state.GetReplica(shard, workerId), Replacement.None) == RemovalVerdict.KeptForMark;
        if (!isKeptForMark)
        {
            return null;
        }

        return state.FeatureLevel >= FeatureLevels.CopyReasons && AreAllMarked(state, shard)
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
    public static bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId) => IsLegacy(state)
        ? Level3CopyRule.IsKeptWhileSilent(state, shard, workerId)
        : !RemovalTable.Decide(state.GetReplica(shard, workerId), ForecastReplacement(state, shard, target: null)).AllowsRemoval();

    /// <summary>Finds the reason why the source of a move must not leave the shard yet; null if it may.</summary>
    public static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (IsLegacy(state))
        {
            return Level3CopyRule.FindObstacleToLeaving(state, shard, move);
        }

        var (source, target) = (state.GetReplica(shard, move.SourceId), state.GetReplica(shard, move.TargetId));
        var hasTargetJoined = shard.Replicas.Contains(move.TargetId);
        var replacement = Replacement.None;
        if (hasTargetJoined && target is { IsProven: true, IsLive: true })
        {
            replacement = Replacement.Proven;
        }
        else if (!source.IsLive && !hasTargetJoined)
        {
            replacement = ForecastReplacement(state, shard, target.Worker);
        }

        return RemovalTable.Decide(source, replacement) switch
        {
            var verdict when verdict.AllowsRemoval() => null,
            RemovalVerdict.KeptAsUnproven when hasTargetJoined => MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id),
            _ => ExplainWhyKept(state, shard, move.SourceId),
        };
    }

    /// <summary>
    /// Whether a move should keep waiting for its new replica instead of being rolled back, because heartbeats may yet
    /// prove the replica. A removed member cannot rejoin.
    /// </summary>
    public static bool MayYetBeProven(in Replica target)
    {
        if (target.State.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return Level4CopyRule.MayYetBeProven(target, MaxWaitsForEqualCounts);
        }

        if (target.IsDiskLost)
        {
            return false;
        }

        if (target.Reason == CopyReason.None)
        {
            return true;
        }

        // The reason says why the copy is distrusted. A clean scrub can clear Doubt (the replica seemed to lag). Equal
        // vector counts can clear Late (the replica joined after the first write).
        var isProvable = target is { Reason: CopyReason.Doubt } or { Reason: CopyReason.Late, VectorCount: not null };
        return isProvable && target.Shard.Move!.Attempts < MaxWaitsForEqualCounts;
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
        return state.FeatureLevel < FeatureLevels.CopyReasons
            ? Level4CopyRule.IsUnproven(target)
            : target.Reason != CopyReason.None;
    }

    private static bool HasUnmarkedReplicaWithDisk(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { IsMarked: false, IsDiskLost: false });

    private static bool IsLegacy(IPlacementState state) => state.FeatureLevel < FeatureLevels.ProvenRemovals;

    // With trust_replicas=1, no proof is required and RemovalTable ignores the replacement. The costly check
    // WillGetAllVectors is skipped in that case.
    private static Replacement ForecastReplacement(IPlacementState state, Shard shard, Worker? target) =>
        CopyProof.IsRequired(state) && WillGetAllVectors(state, shard, target) ? Replacement.Assured : Replacement.None;

    // A new replica is certain to be complete if it gets a snapshot with all vectors, or if the shard has no writes.
    // Vector counts give no such certainty, because they can be compared only after the new replica exists.
    private static bool WillGetAllVectors(IPlacementState state, Shard shard, Worker? target) =>
        (CopyProof.CanSendAllVectors(state, shard, shard.LeaderId) && (target is null || target.HasFullSnapshots))
        || CopyProof.WasNeverWrittenTo(state, shard);
}
