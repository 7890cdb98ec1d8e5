using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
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
/// Retrying is preferred to undoing. A retry is free, because lists are resent with every heartbeat, while undoing an
/// addition bars the target from the group permanently. A removal is never undone once it was sent to the shard's
/// leader.
/// </remarks>
public static class MoveTimeouts
{
    /// <summary>
    /// The shards whose moves need a decision now, ascending. The cost depends on the number of moves in progress.
    /// </summary>
    public static ImmutableArray<ulong> FindDue(PlacementSnapshot snapshot, long nowUnixMs)
    {
        var due = ImmutableArray.CreateBuilder<ulong>();
        foreach (var id in snapshot.MovingShards)
        {
            if (Evaluate(snapshot, snapshot.Shards[id], nowUnixMs).Action != MoveAction.Wait)
            {
                due.Add(id);
            }
        }

        return due.ToImmutable();
    }

    /// <summary>Decides what to do with a move.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state with a move in progress.</param>
    /// <param name="nowUnixMs">Unix milliseconds, cluster clock.</param>
    public static MoveVerdict Evaluate(IPlacementState state, Shard shard, long nowUnixMs) => shard.Move switch
    {
        { Phase: MovePhase.Starting } move => EvaluateStarting(state, shard, move, nowUnixMs),
        { Phase: MovePhase.Adding or MovePhase.CatchingUp } move => EvaluateAdded(state, shard, move, nowUnixMs),
        { Phase: MovePhase.RemovalDue } move => EvaluateRemoval(state, shard, move, nowUnixMs),
        { Phase: MovePhase.Removing } move => RetryWhenDue(move, nowUnixMs),
        _ => new MoveVerdict(MoveAction.Wait),
    };

    private static MoveVerdict EvaluateStarting(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        // A basic worker is recognized only once it runs its first replica, which may be the replica of this move.
        if ((FindRefusal(state, move.TargetId) ?? BasicWorkers.FindObstacle(state, shard)) is { } refusal)
        {
            return new MoveVerdict(MoveAction.GiveUp, refusal);
        }

        foreach (var replica in shard.Replicas)
        {
            if (state.IsDead(shard, replica))
            {
                return new MoveVerdict(
                    MoveAction.GiveUp, MessageCode.ReplicaDiedFirst.With(replica));
            }
        }

        return nowUnixMs >= move.DeadlineUnixMs && move.Attempts >= MoveLimits.MaxStartAttempts
            ? new MoveVerdict(MoveAction.GiveUp, MoveObstacle.Find(state, shard) ?? MessageCode.LeaderDidNotReport.With())
            : RetryWhenDue(move, nowUnixMs);
    }

    private static MoveVerdict EvaluateAdded(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (state.IsDead(shard, move.TargetId))
        {
            return new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(move.TargetId));
        }

        if (nowUnixMs < move.DeadlineUnixMs || move.Attempts < MoveLimits.MaxChangeAttempts)
        {
            return RetryWhenDue(move, nowUnixMs);
        }

        return move.Phase == MovePhase.Adding
            ? new MoveVerdict(MoveAction.RollBack, MessageCode.MemberNotReported.With(move.TargetId, move.Attempts))
            : state.FindWorker(move.TargetId)!.IsHungOn(shard.Id) && CanAnotherJoin(state, shard)
                ? new MoveVerdict(MoveAction.RollBack, MessageCode.TargetHangs.With(move.TargetId))
                : RetryWhenDue(move, nowUnixMs);
    }

    // Roll back only if another worker can take the replica. Otherwise wait for a restart, because a removed member
    // cannot rejoin.
    private static bool CanAnotherJoin(IPlacementState state, Shard shard)
    {
        var context = new PlacementContext(state);
        return state.AllWorkers.Any(worker => DeciderChain.Evaluate(new PlacementQuestion(context, worker, shard, shard.Move!.Kind)) == Verdict.Yes);
    }

    private static MoveVerdict EvaluateRemoval(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (move.RemovesFirst)
        {
            return state.IsLive(shard, move.SourceId)
                ? new MoveVerdict(MoveAction.GiveUp, MessageCode.SourceBack.With(move.SourceId))
                : move.TargetId != 0 && FindRefusal(state, move.TargetId) is { } refusal
                    ? new MoveVerdict(MoveAction.GiveUp, refusal)
                    : nowUnixMs >= move.DeadlineUnixMs && move.Attempts >= MoveLimits.MaxChangeAttempts
                        ? new MoveVerdict(
                            MoveAction.GiveUp, MoveObstacle.Find(state, shard) ?? MessageCode.LeaderDidNotReport.With())
                        : RetryWhenDue(move, nowUnixMs);
        }

        if (move.Kind == MoveKind.Trim
            && shard.Replicas.Length <= shard.ReplicationFactor
            && state.FeatureLevel >= FeatureLevels.CancelUnneededTrims)
        {
            return new MoveVerdict(
                MoveAction.GiveUp,
                MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor));
        }

        foreach (var replica in shard.Replicas)
        {
            if (replica != move.SourceId
                && state.IsDead(shard, replica)
                && !state.IsDead(shard, move.SourceId)
                && GracePeriod.FindEnd(state, shard, replica) == 0
                && (replica == move.TargetId || CopyRule.MayReplace(state, shard, MoveKind.Repair, replica, target: null)))
            {
                return replica == move.TargetId
                    ? new MoveVerdict(MoveAction.RollBack, MessageCode.WorkerDied.With(replica))
                    : new MoveVerdict(
                        MoveAction.RemoveInstead,
                        MessageCode.ReplicaDiedInstead.With(replica, move.SourceId),
                        replica);
            }
        }

        // Do not roll back a new replica that was complete before its worker restarted. It will be checked again soon,
        // and a removed member cannot rejoin.
        return nowUnixMs >= move.DeadlineUnixMs
            && !CopyProof.WasProven(state, shard, move.TargetId)
            && CopyRule.FindObstacleToLeaving(state, shard, move) is { } incomplete
            ? new MoveVerdict(move.TargetId != 0 ? MoveAction.RollBack : MoveAction.GiveUp, incomplete)
            : RetryWhenDue(move, nowUnixMs);
    }

    private static MoveVerdict RetryWhenDue(ShardMove move, long nowUnixMs) =>
        new(nowUnixMs >= move.DeadlineUnixMs ? MoveAction.Retry : MoveAction.Wait);

    /// <summary>Explains why the target of a move can no longer get the replica.</summary>
    /// <returns>The reason; null if the target can still get the replica.</returns>
    internal static CodedMessage? FindRefusal(IPlacementState state, ulong targetId) => state.FindWorker(targetId) switch
    {
        null => MessageCode.TargetGone.With(targetId),
        { IsDown: true } => MessageCode.TargetDied.With(targetId),
        { IsDraining: true } => MessageCode.TargetDraining.With(targetId),
        { IsSearchOnly: true } => MessageCode.TargetSearchOnly.With(targetId),
        _ => null,
    };
}
