using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Decides what to do with moves that are overdue or can no longer succeed. Has no side effects.</summary>
/// <remarks>
/// A retry costs nothing, because every heartbeat's answer repeats the assignments. A rollback is the last resort,
/// because it discards the target's copy, and only some workers can return to a group.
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
    public static MoveVerdict Evaluate(IPlacementState state, Shard shard, long nowUnixMs)
    {
        if (shard.Move is not { } move)
        {
            return new MoveVerdict(MoveAction.Wait);
        }

        if (UnwantedTargets.Explain(state, shard, move, nowUnixMs) is { } whyUnwanted)
        {
            return GiveUpTarget(state, shard, move, whyUnwanted);
        }

        if (IsTargetCutOff(state, shard, move))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.ReplicaTakesNoPart.With(move.TargetId));
        }

        return move.Phase switch
        {
            MovePhase.Starting => EvaluateStarting(state, shard, move, nowUnixMs),
            MovePhase.Adding or MovePhase.CatchingUp => EvaluateAddingOrCatchingUp(state, shard, move, nowUnixMs),
            MovePhase.RemovalDue when move.RemovesFirst => EvaluateDeadSourceRemoval(state, shard, move, nowUnixMs),
            MovePhase.RemovalDue => FinalRemovalReview.Evaluate(state, shard, move, nowUnixMs),

            // A removal is never undone once it has been sent to the shard's leader.
            MovePhase.Removing => RetryIfOverdue(move, nowUnixMs),
            _ => new MoveVerdict(MoveAction.Wait),
        };
    }

    // The group has long worked without its new member, which probably has a closed Raft port.
    private static bool IsTargetCutOff(IPlacementState state, Shard shard, ShardMove move) =>
        state.FeatureLevel >= Level14.AbsentSources
        && move.Phase != MovePhase.Removing
        && shard.Replicas.Contains(move.TargetId)
        && state.GetReplica(shard, move.TargetId).TimeOutsideMs >= state.Settings.EffectiveDownAfterMs
        && state.IsMajority(shard, static replica => replica.TakesPart);

    private static MoveVerdict GiveUpTarget(IPlacementState state, Shard shard, ShardMove move, CodedMessage reason)
    {
        if (!shard.Replicas.Contains(move.TargetId))
        {
            return new MoveVerdict(MoveAction.Cancel, reason);
        }

        if (state.FeatureLevel < Level14.PromptRollBacks)
        {
            return new MoveVerdict(MoveAction.RollBack, reason, move.TargetId);
        }

        // Without a cooldown, a worker that spoils its copies would get the shard again and again.
        var isToBlame = state.GetReplica(shard, move.TargetId).IsOutvoted;
        return new MoveVerdict(isToBlame ? MoveAction.RollBack : MoveAction.Withdraw, reason);
    }

    // The target is starting its replica, and is not a member of the group yet.
    private static MoveVerdict EvaluateStarting(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        // A barred target cannot get this shard for a while. Only this phase can bar a target.
        const MoveAction EndAndBarTarget = MoveAction.GiveUp;
        const MoveAction EndWithoutBarring = MoveAction.Cancel;

        if (ObsoleteMoves.ExplainWhyObsolete(state, shard) is { } whyObsolete)
        {
            return new MoveVerdict(EndWithoutBarring, whyObsolete);
        }

        // The write may take days to come, and the move must not hold a slot until then.
        if (LeaderIndexRule.FindNeedForWrite(state, shard) is { } needForWrite)
        {
            return new MoveVerdict(EndWithoutBarring, needForWrite);
        }

        // Check again for basic workers, which cannot report membership changes. The driver can recognize a basic
        // worker only after it starts running a replica, and this move may have given the worker its first replica.
        var refusal = FindTargetRefusal(state, move.TargetId) ?? BasicWorkers.FindObstacle(state, shard);
        if (refusal is not null)
        {
            // A worker that returns may be the only one of its zone.
            var hasDied = refusal.Code == MessageCode.TargetDied && state.FeatureLevel >= Level14.PromptRollBacks;
            return new MoveVerdict(hasDied ? EndWithoutBarring : EndAndBarTarget, refusal);
        }

        foreach (var replicaId in shard.Replicas)
        {
            if (state.IsDead(shard, replicaId))
            {
                // The dead replica must be replaced first, and that repair may need this move's target.
                var action = state.FeatureLevel >= Level4.RepairsFirst ? EndWithoutBarring : EndAndBarTarget;
                return new MoveVerdict(action, MessageCode.ReplicaDiedFirst.With(replicaId));
            }
        }

        // An operator's move of a stranded replica must not wait behind a move that can never add its target.
        if (FindAwaitedStrandedId(state, shard, move) is not 0 and var strandedId)
        {
            return new MoveVerdict(EndWithoutBarring, MessageCode.ReplicaTakesNoPart.With(strandedId));
        }

        if (move.IsOverdue(nowUnixMs) && MoveObstacle.WaitsOnlyForRoom(state, shard, move))
        {
            return new MoveVerdict(MoveAction.Prolong);
        }

        // A target that runs its replica has done its part, so it is not barred for another member's fault.
        var isBlameless = state.FeatureLevel >= Level14.PromptRollBacks
            && move.IsReportedRunningBy(move.TargetId)
            && GroupReadiness.FindObstacleToAdding(state, shard, move) is not null;
        var verdict = RetryOrGiveUp(state, shard, move, nowUnixMs, MoveLimits.MaxStartAttempts);
        return isBlameless && verdict.Action == EndAndBarTarget ? verdict with { Action = EndWithoutBarring } : verdict;
    }

    private static ulong FindAwaitedStrandedId(IPlacementState state, Shard shard, ShardMove move) =>
        shard.Outsiders is not null && GroupReadiness.FindObstacleToAdding(state, shard, move) is not null
            ? shard.Replicas.FirstOrDefault(id => state.GetReplica(shard, id) is { IsLive: true, IsAbsent: true })
            : 0;

    // The target may already be a member, so only a rollback can abort the move.
    private static MoveVerdict EvaluateAddingOrCatchingUp(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (state.IsDead(shard, move.TargetId))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(move.TargetId), move.TargetId);
        }

        if (!HasLastAttemptExpired(move, nowUnixMs, MoveLimits.MaxMembershipChangeAttempts))
        {
            return RetryIfOverdue(move, nowUnixMs);
        }

        if (move.Phase == MovePhase.Adding)
        {
            var reason = MessageCode.MemberNotReported.With(move.TargetId, move.Attempts);
            return new MoveVerdict(MoveAction.RollBack, reason);
        }

        // The target has joined, but has not caught up. It may be unable to return, so a hung target is removed
        // only if another worker can take its place. Otherwise the move waits for the target to restart.
        if (state.GetReplica(shard, move.TargetId).IsHung && CanAnotherWorkerJoin(state, shard))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.TargetHangs.With(move.TargetId));
        }

        return RetryIfOverdue(move, nowUnixMs);
    }

    private static bool CanAnotherWorkerJoin(IPlacementState state, Shard shard)
    {
        var context = new PlacementContext(state);
        foreach (var worker in state.AllWorkers)
        {
            var request = new PlacementRequest(context, worker, shard, shard.Move!.Kind);
            if (DeciderChain.Evaluate(request) == Verdict.Yes)
            {
                return true;
            }
        }

        return false;
    }

    // A dead source is removed before the target is added, so the group has not changed yet.
    private static MoveVerdict EvaluateDeadSourceRemoval(
        IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        // If the source replica is live again, it no longer needs to be removed.
        if (!state.GetReplica(shard, move.SourceId).IsAbsent)
        {
            return new MoveVerdict(MoveAction.GiveUp, MessageCode.SourceBack.With(move.SourceId));
        }

        if (move.HasTarget && FindTargetRefusal(state, move.TargetId) is { } refusal)
        {
            return new MoveVerdict(MoveAction.GiveUp, refusal);
        }

        if (ReturnRule.FindObstacleToStart(state, shard, move) is { } obstacleToReturn)
        {
            return new MoveVerdict(MoveAction.Cancel, obstacleToReturn);
        }

        if (LeaderIndexRule.FindNeedForWrite(state, shard, move.HasTarget) is { } needForWrite)
        {
            return new MoveVerdict(MoveAction.Cancel, needForWrite);
        }

        if (move.IsOverdue(nowUnixMs) && CopyLimit.FindObstacleToRemovalFirst(state, shard, move) is { } limit)
        {
            // A stalled target may never have a slot, and the repair has changed nothing yet. So it is planned anew.
            return CopyLimit.HoldsUpAMove(state, state.FindWorker(move.TargetId)!)
                ? new MoveVerdict(MoveAction.Cancel, limit)
                : new MoveVerdict(MoveAction.Prolong);
        }

        return RetryOrGiveUp(state, shard, move, nowUnixMs, MoveLimits.MaxMembershipChangeAttempts);
    }

    private static MoveVerdict RetryOrGiveUp(
        IPlacementState state, Shard shard, ShardMove move, long nowUnixMs, int maxAttempts)
    {
        if (HasLastAttemptExpired(move, nowUnixMs, maxAttempts))
        {
            var reason = MoveObstacle.Find(state, shard) ?? MessageCode.LeaderDidNotReport.With();
            return new MoveVerdict(MoveAction.GiveUp, reason);
        }

        return RetryIfOverdue(move, nowUnixMs);
    }

    private static MoveVerdict RetryIfOverdue(ShardMove move, long nowUnixMs) =>
        move.IsOverdue(nowUnixMs) ? new MoveVerdict(MoveAction.Retry) : new MoveVerdict(MoveAction.Wait);

    private static bool HasLastAttemptExpired(ShardMove move, long nowUnixMs, int maxAttempts) =>
        move.IsOverdue(nowUnixMs) && move.Attempts >= maxAttempts;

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
