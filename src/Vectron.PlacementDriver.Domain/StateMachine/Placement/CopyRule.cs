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
/// the new replica can be trusted, and <see cref="RemovalTable"/> decides.
/// </summary>
internal static partial class CopyRule
{
    private static bool IsAtMostLevel3(IPlacementState state) => state.FeatureLevel < FeatureLevels.ProvenRemovals;

    private static bool IsAtMostLevel4(IPlacementState state) => state.FeatureLevel < FeatureLevels.CopyReasons;

    /// <summary>Whether a new replica might never be proven, so that it must be treated as possibly empty.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null if none is chosen yet.</param>
    public static bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null)
    {
        if (IsAtMostLevel3(state))
        {
            return Level3Replacement.MayBeEmptyIfAddedNow(state, shard, target);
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
        if (IsAtMostLevel3(state))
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

    /// <summary>
    /// Whether a replica would be kept if its worker went silent, because its replacement might be empty.
    /// </summary>
    public static bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        if (IsAtMostLevel3(state))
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
        if (IsAtMostLevel3(state))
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

        if (verdict == RemovalVerdict.KeptForLackOfProof && hasTargetJoined)
        {
            return AwaitsScrub(target)
                ? MessageCode.NewCopyAwaitsScrub.With(move.TargetId, shard.Id, shard.Collection)
                : MessageCode.NewCopyIncomplete.With(move.TargetId, shard.Id);
        }

        return ExplainWhyKept(state, shard, move.SourceId);
    }
}
