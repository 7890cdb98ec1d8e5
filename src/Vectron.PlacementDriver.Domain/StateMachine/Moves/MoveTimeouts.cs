using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Decides what to do with moves that are overdue or can no longer succeed. Has no side effects.</summary>
/// <remarks>
/// A retry is preferred to a rollback. A retry costs nothing, because assignment lists are resent in every heartbeat
/// response. After a rollback, the target worker can never rejoin the shard's Raft group. A removal is never undone
/// once it has been sent to the shard's leader.
/// </remarks>
public static class MoveTimeouts
{
    /// <summary>
    /// Returns the ids of the shards whose moves need a decision now, in ascending order. This method examines only the
    /// shards that have a move in progress, so its cost depends on the number of moves.
    /// </summary>
    public static ImmutableArray<ulong> FindShardsToReview(PlacementSnapshot snapshot, long nowUnixMs)
    {
        var shardIds = ImmutableArray.CreateBuilder<ulong>();
        foreach (var id in snapshot.MovingShards)
        {
            if (Evaluate(snapshot, snapshot.Shards[id], nowUnixMs).Action != MoveAction.Wait)
            {
                shardIds.Add(id);
            }
        }

        return shardIds.ToImmutable();
    }

    /// <summary>Decides what to do with a move.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state with a move in progress.</param>
    /// <param name="nowUnixMs">The current time by the cluster clock, in Unix milliseconds.</param>
    public static MoveVerdict Evaluate(IPlacementState state, Shard shard, long nowUnixMs) => shard.Move switch
    {
        { Phase: MovePhase.Starting } when ObsoleteMoves.FindReason(state, shard) is { } reason => new MoveVerdict(MoveAction.Cancel, reason),
        { Phase: MovePhase.Starting } move => EvaluateStarting(state, shard, move, nowUnixMs),
        { Phase: MovePhase.Adding or MovePhase.CatchingUp } move => EvaluateAddingOrCatchingUp(state, shard, move, nowUnixMs),
        { Phase: MovePhase.RemovalDue } move => EvaluateRemoval(state, shard, move, nowUnixMs),
        { Phase: MovePhase.Removing } move => RetryIfOverdue(move, nowUnixMs),
        _ => new MoveVerdict(MoveAction.Wait),
    };

    private static MoveVerdict EvaluateStarting(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        // Check again for basic workers, which cannot report membership changes. The driver can recognize a basic
        // worker only after it starts running a replica, and this move may have given the worker its first replica.
        var refusal = FindTargetRefusal(state, move.TargetId) ?? BasicWorkers.FindObstacle(state, shard);
        if (refusal is not null)
        {
            return new MoveVerdict(MoveAction.GiveUp, refusal);
        }

        foreach (var replicaId in shard.Replicas)
        {
            if (state.IsDead(shard, replicaId))
            {
                // The dead replica must be replaced before any other replica is moved. The target is not at fault, and
                // the repair may need it.
                var action = state.FeatureLevel >= FeatureLevels.RepairsFirst ? MoveAction.Cancel : MoveAction.GiveUp;
                return new MoveVerdict(action, MessageCode.ReplicaDiedFirst.With(replicaId));
            }
        }

        return RetryOrGiveUp(state, shard, move, nowUnixMs, MoveLimits.MaxStartAttempts);
    }

    private static MoveVerdict EvaluateAddingOrCatchingUp(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (state.IsDead(shard, move.TargetId))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(move.TargetId));
        }

        if (nowUnixMs < move.DeadlineUnixMs || move.Attempts < MoveLimits.MaxMembershipChangeAttempts)
        {
            return RetryIfOverdue(move, nowUnixMs);
        }

        if (move.Phase == MovePhase.Adding)
        {
            var reason = MessageCode.MemberNotReported.With(move.TargetId, move.Attempts);
            return new MoveVerdict(MoveAction.RollBack, reason);
        }

        if (state.GetReplica(shard, move.TargetId).IsHung && CanAnotherWorkerJoin(state, shard))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.TargetHangs.With(move.TargetId));
        }

        return RetryIfOverdue(move, nowUnixMs);
    }

    // Roll back only if another worker can take the replica. Otherwise wait for the hung target to restart, because a
    // removed member cannot rejoin.
    private static bool CanAnotherWorkerJoin(IPlacementState state, Shard shard)
    {
        var context = new PlacementContext(state);
        return state.AllWorkers.Any(worker => DeciderChain.Evaluate(new PlacementRequest(context, worker, shard, shard.Move!.Kind)) == Verdict.Yes);
    }

    private static MoveVerdict EvaluateRemoval(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (move.RemovesFirst)
        {
            return EvaluateRemovalFirst(state, shard, move, nowUnixMs);
        }

        if (move.Kind == MoveKind.Trim
            && shard.Replicas.Length <= shard.ReplicationFactor
            && state.FeatureLevel >= FeatureLevels.CancelUnneededRemovals)
        {
            // The shard no longer has more replicas than it should, so the removal is not needed.
            return new MoveVerdict(
                MoveAction.GiveUp,
                MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor));
        }

        foreach (var replicaId in shard.Replicas)
        {
            // If another replica has died during the move, try to remove that replica and keep the source. Skip a dead
            // replica while its grace period runs (the end time is not 0), because it may be about to return.
            var hasDiedInsteadOfSource =
                replicaId != move.SourceId && state.IsDead(shard, replicaId) && !state.IsDead(shard, move.SourceId);
            if (!hasDiedInsteadOfSource || GracePeriod.FindEndUnixMs(state, shard, replicaId) != 0)
            {
                continue;
            }

            if (replicaId == move.TargetId)
            {
                return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(replicaId));
            }

            if (CopyRule.MayReplace(state, shard, MoveKind.Repair, replicaId, target: null))
            {
                var reason = MessageCode.ReplicaDiedInstead.With(replicaId, move.SourceId);
                return new MoveVerdict(MoveAction.RemoveInstead, reason, replicaId);
            }
        }

        var isOverdue = nowUnixMs >= move.DeadlineUnixMs;

        // An overdue move is abandoned if the source's copy is still needed, and the target can no longer be proven to
        // hold all vectors.
        var isWaitInVain = isOverdue && !CopyRule.MayYetBeProven(state.GetReplica(shard, move.TargetId));
        if (isWaitInVain && CopyRule.FindObstacleToLeaving(state, shard, move) is { } copyObstacle)
        {
            return new MoveVerdict(move.TargetId != 0 ? MoveAction.RollBack : MoveAction.GiveUp, copyObstacle);
        }

        return RetryIfOverdue(move, nowUnixMs);
    }

    private static MoveVerdict EvaluateRemovalFirst(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        // If the source replica is live again, it no longer needs to be removed.
        if (state.IsLive(shard, move.SourceId))
        {
            return new MoveVerdict(MoveAction.GiveUp, MessageCode.SourceBack.With(move.SourceId));
        }

        var hasTarget = move.TargetId != 0;
        if (hasTarget && FindTargetRefusal(state, move.TargetId) is { } refusal)
        {
            return new MoveVerdict(MoveAction.GiveUp, refusal);
        }

        return RetryOrGiveUp(state, shard, move, nowUnixMs, MoveLimits.MaxMembershipChangeAttempts);
    }

    private static MoveVerdict RetryOrGiveUp(
        IPlacementState state, Shard shard, ShardMove move, long nowUnixMs, int maxAttempts)
    {
        var isOverdue = nowUnixMs >= move.DeadlineUnixMs;
        if (isOverdue && move.Attempts >= maxAttempts)
        {
            var reason = MoveObstacle.Find(state, shard) ?? MessageCode.LeaderDidNotReport.With();
            return new MoveVerdict(MoveAction.GiveUp, reason);
        }

        return RetryIfOverdue(move, nowUnixMs);
    }

    private static MoveVerdict RetryIfOverdue(ShardMove move, long nowUnixMs) =>
        new(nowUnixMs >= move.DeadlineUnixMs ? MoveAction.Retry : MoveAction.Wait);

    /// <summary>Explains why the target of a move can no longer get the replica.</summary>
    /// <returns>The reason; null if the target can still get the replica.</returns>
    internal static CodedMessage? FindTargetRefusal(IPlacementState state, ulong targetId) => state.FindWorker(targetId) switch
    {
        null => MessageCode.TargetGone.With(targetId),
        { IsDown: true } => MessageCode.TargetDied.With(targetId),
        { IsDraining: true } => MessageCode.TargetDraining.With(targetId),
        { IsSearchOnly: true } => MessageCode.TargetSearchOnly.With(targetId),
        _ => null,
    };
}
