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
/// Asks <see cref="RemovalTable"/> when a move is planned, and again just before it removes its source. This class only
/// works out what is known about the replacement at that time.
/// </summary>
internal static class CopyRule
{
    // Vector counts can be compared only in a pause between writes, which a busy shard may never have.
    private const int MaxWaitsForEqualCounts = 2;

    /// <summary>Whether a new replica might lack vectors, or might never be proven.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null if none is chosen yet.</param>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null) => IsLegacy(state)
        ? Level3CopyRule.NewReplicaMayBeEmpty(state, shard, target)
        : CopyProof.IsRequired(state)
            && !WillGetAllVectors(state, shard, target)
            && !(shard.CopyFailedUnixMs is null && CopyProof.HasReferenceVectorCount(state, shard));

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

        // A live source stays until its replacement is proven, so it is enough that a proof is possible.
        var source = state.GetReplica(shard, sourceId);
        var replacement = !source.IsLive ? ForecastReplacement(state, shard, target)
            : kind == MoveKind.Trim || NewReplicaMayBeEmpty(state, shard, target) ? Replacement.None
            : Replacement.Proven;
        return sourceId == 0 || RemovalTable.Decide(source, replacement).AllowsRemoval();
    }

    /// <summary>Explains why <see cref="MayReplace"/> does not allow a replica to be replaced.</summary>
    public static CodedMessage ExplainWhyKept(IPlacementState state, Shard shard, ulong workerId) =>
        FindMarkObstacle(state, shard, workerId)
        ?? SurplusRule.FindObstacle(state.GetReplica(shard, workerId))
        ?? (!IsLegacy(state) && shard.Replicas.Length > shard.ReplicationFactor && shard.Move is null or { TargetId: 0 }
            ? MessageCode.TooFewProvenCopies.With(shard.Id, workerId, RemovalTable.CountProvenOthers(state.GetReplica(shard, workerId)), shard.ReplicationFactor)
            : MessageCode.CopyUnproven.With(shard.Id));

    /// <summary>Explains why a scrub's marks prevent a replica's removal; null if they do not.</summary>
    public static CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId) =>
        (IsLegacy(state)
            ? !Level3CopyRule.DoMarksAllowRemoval(state, shard, workerId)
            : RemovalTable.Decide(state.GetReplica(shard, workerId), Replacement.None) == RemovalVerdict.KeptForMark)
        ? state.FeatureLevel >= FeatureLevels.CopyReasons && AreAllMarked(state, shard)
            ? MessageCode.AllReplicasMarked.With(shard.Id)
            : MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id)
        : null;

    /// <summary>Whether every replica that has its disk is marked. A refill would then overwrite vectors that only one of them holds.</summary>
    public static bool AreAllMarked(IPlacementState state, Shard shard) =>
        shard.FindMarkedReplica() != 0 && !state.GetReplicas(shard).Any(replica => replica is { IsMarked: false, IsDiskLost: false });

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
        var replacement = hasTargetJoined && target is { IsProven: true, IsLive: true } ? Replacement.Proven
            : source.IsLive || hasTargetJoined ? Replacement.None
            : ForecastReplacement(state, shard, target.Worker);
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
    public static bool MayYetBeProven(in Replica target) => target.State.FeatureLevel < FeatureLevels.CopyReasons
        ? Level4CopyRule.MayYetBeProven(target, MaxWaitsForEqualCounts)
        : !target.IsDiskLost && (target.Reason == CopyReason.None
            || (target is { Reason: CopyReason.Doubt } or { Reason: CopyReason.Late, VectorCount: not null } && target.Shard.Move!.Attempts < MaxWaitsForEqualCounts));

    /// <summary>
    /// Whether the move's new replica caught up but could not be proven. Called when the move is rolled back.
    /// </summary>
    public static bool HasCopyFailed(IPlacementState state, Shard shard, ShardMove move) =>
        CopyProof.IsRequired(state) && move.Phase == MovePhase.RemovalDue && state.GetReplica(shard, move.TargetId) is var target
        && (state.FeatureLevel < FeatureLevels.CopyReasons ? Level4CopyRule.IsUnproven(target) : target.Reason != CopyReason.None);

    private static bool IsLegacy(IPlacementState state) => state.FeatureLevel < FeatureLevels.ProvenRemovals;

    // The table ignores the replacement if replicas are trusted, so the costly forecast is skipped then.
    private static Replacement ForecastReplacement(IPlacementState state, Shard shard, Worker? target) =>
        CopyProof.IsRequired(state) && WillGetAllVectors(state, shard, target) ? Replacement.Assured : Replacement.None;

    // Vector counts do not help here, because they can be compared only after the new replica exists.
    private static bool WillGetAllVectors(IPlacementState state, Shard shard, Worker? target) =>
        (CopyProof.CanSendAllVectors(state, shard, shard.LeaderId) && target?.HasFullSnapshots != false) || CopyProof.WasNeverWrittenTo(state, shard);
}
