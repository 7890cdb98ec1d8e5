using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Keeps a move from removing a replica whose vectors may still be needed. This is checked when the move is planned, and
// again just before the move removes its source. Each time, ReplacementRating says how far the new replica can be
// trusted, and RemovalTable decides.
internal partial class CopyRules
{
    /// <summary>Whether a new replica might never be proven, so that it must be treated as possibly empty.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="target">The worker that gets the replica; null if none is chosen yet.</param>
    public virtual bool NewReplicaMayBeEmpty(IPlacementState state, Shard shard, Worker? target = null) =>
        ReplacementRating.MayStayUnproven(state, shard, target);

    /// <summary>Whether a move may start to replace or remove a replica.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="kind">The reason for the move.</param>
    /// <param name="sourceId">The worker that would lose its replica.</param>
    /// <param name="target">The worker that would get a replica; null for none, or if none is chosen yet.</param>
    public virtual bool MayReplace(IPlacementState state, Shard shard, MoveKind kind, ulong sourceId, Worker? target)
    {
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
    public virtual bool IsKeptWhileSilent(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        var replacement = ReplacementRating.RateIfSourceLeavesFirst(state, shard, targetIfChosen: null);
        return !RemovalTable.Decide(replica, replacement).AllowsRemoval();
    }

    /// <summary>Finds the reason why the source of a move must not leave the shard yet; null if it may.</summary>
    public virtual CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ShardMove move)
    {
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

    /// <summary>Whether a rollback may remove the replica that its move added, whatever else applies.</summary>
    public virtual bool MayRollBack(in Replica added) => added.Reason switch
    {
        _ when added.HasOutlyingCount => true,

        // A rollback is no excuse to drop a copy that has no reason against it.
        CopyReason.None => false,

        // A copy that is merely in doubt could be the only complete one.
        CopyReason.Doubt =>
            added.State.GetReplicas(added.Shard).Any(other => other.IsCredible, exceptId: added.WorkerId),

        // There is evidence against the copy, and the members from before the move remain.
        _ => true,
    };

    /// <summary>
    /// Returns a move that now removes a dead replica instead of its source. That replica's copy may be complete, so
    /// the move needs the checks before a removal, which a rollback skips.
    /// </summary>
    public virtual ShardMove WithoutRollBack(ShardMove repair) => repair with { IsRollBack = false };

    /// <inheritdoc cref="SurplusRule.RequiresComparison"/>
    public virtual bool RequiresComparison(IPlacementState state, Shard shard) =>
        SurplusRule.RequiresComparison(state, shard);
}
