using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Decides what to do with a move that has only its source's removal left. Either the target has joined, or the move
/// has no target, as in a trim. Such a move has no limit on attempts.
/// </summary>
internal static class FinalRemovalReview
{
    public static MoveVerdict Evaluate(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        var isUnneededTrim = move.Kind == MoveKind.Trim && shard.Replicas.Length <= shard.ReplicationFactor;
        if (isUnneededTrim && state.FeatureLevel >= Level2.CancelUnneededRemovals)
        {
            var reason = MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor);
            return new MoveVerdict(MoveAction.GiveUp, reason);
        }

        if (RepairMoves.OnlyRemoves(move) && !RepairConsent.IsRequested(shard))
        {
            return new MoveVerdict(MoveAction.GiveUp, MessageCode.RepairRequestEnded.With(move.SourceId, shard.Id));
        }

        foreach (var replicaId in shard.Replicas)
        {
            var isOtherDeadReplica = replicaId != move.SourceId && state.IsDead(shard, replicaId);
            if (isOtherDeadReplica && EvaluateOtherDeadReplica(state, shard, move, replicaId) is { } verdict)
            {
                return verdict;
            }
        }

        if (!move.IsOverdue(nowUnixMs))
        {
            return new MoveVerdict(MoveAction.Wait);
        }

        // A learner that stays behind would never get its vote, and its move would keep the shard from a repair.
        if (Learners.IsPromotedBy(shard, move) && state.GetReplica(shard, move.TargetId).IsBehind)
        {
            var reason = MessageCode.PromotionAwaitsLearner.With(move.TargetId);
            return new MoveVerdict(MoveAction.RollBack, reason, move.TargetId);
        }

        return AbortIfSourceIsNeeded(state, shard, move) ?? new MoveVerdict(MoveAction.Retry);
    }

    // A replica other than the source has died during the move, so it may be better to remove that replica.
    // Returns null if the source remains the replica to remove.
    private static MoveVerdict? EvaluateOtherDeadReplica(
        IPlacementState state, Shard shard, ShardMove move, ulong deadId)
    {
        // Only a move that has seen its learner catch up may promote it, so a learner's removal always comes first.
        if (shard.LearnerId == move.SourceId)
        {
            return null;
        }

        // A dead learner can never replace the source, even if that is dead too.
        if (shard.LearnerId == deadId)
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(deadId), deadId);
        }

        if (state.IsDead(shard, move.SourceId))
        {
            // The source is dead too, so keeping it would gain nothing.
            return null;
        }

        var isInGracePeriod = GracePeriod.FindEndUnixMs(state, shard, deadId) > state.ClockUnixMs;
        if (isInGracePeriod)
        {
            // The dead replica may be about to return.
            return null;
        }

        if (deadId == move.TargetId)
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(deadId), deadId);
        }

        var mayRemoveDeadCopy = state.CopyRules.MayReplace(state, shard, MoveKind.Repair, deadId, target: null);
        if (mayRemoveDeadCopy)
        {
            var reason = MessageCode.ReplicaDiedInstead.With(deadId, move.SourceId);
            return new MoveVerdict(MoveAction.RemoveInstead, reason, deadId);
        }

        return null;
    }

    private static MoveVerdict? AbortIfSourceIsNeeded(IPlacementState state, Shard shard, ShardMove move)
    {
        // A rollback would lose the target's copy for good, so a copy that can still replace the source is awaited.
        if (move.HasTarget && state.CopyRules.IsOrMayBecomeProven(state.GetReplica(shard, move.TargetId)))
        {
            return null;
        }

        if (state.CopyRules.FindObstacleToLeaving(state, shard, move) is { } whySourceIsNeeded)
        {
            var action = move.HasTarget ? MoveAction.RollBack : MoveAction.GiveUp;
            return new MoveVerdict(action, whySourceIsNeeded);
        }

        return null;
    }
}
