using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>The replicas are balanced, and no balancing move is left.</summary>
public static class BalanceGoal
{
    /// <summary>Counts the balancing moves that are under way. It plans only while there is none.</summary>
    public static GoalStatus Check(
        PlacementSnapshot state, IReadOnlyCollection<FollowedMove> seen, CancellationToken cancellationToken)
    {
        var shards = state.MovingShards
            .Select(id => state.Shards[id])
            .Where(shard => shard.IsMoving && IsBalancing(shard.Move!.Kind))
            .ToArray();

        var running = LostMoves.ListRunning(shards);
        ImmutableArray<FollowedMove> cancelled = [.. seen.Where(move => move.IsCancelled(state))];
        if (running.IsEmpty)
        {
            // All these shards are rolling back.
            return JudgeByPlan(state, cancelled, shards.Length, cancellationToken) with { FollowedMoves = cancelled };
        }

        // Balancing may replace a cancelled move with one of another shard. So a new move ends the interest in those.
        var hasNewMove = running.Except(seen).Any();
        var status = StuckShards.Judge(state, shards.Length, shards, needingCopies: []);
        return status with { FollowedMoves = hasNewMove ? running : running.AddRange(cancelled) };
    }

    // A round also starts the moves that a collection's rules need.
    private static bool IsBalancing(MoveKind kind) => kind is MoveKind.Rebalance or MoveKind.Rule;

    private static GoalStatus JudgeByPlan(
        PlacementSnapshot state, ImmutableArray<FollowedMove> cancelled, int rollbacks, CancellationToken token)
    {
        if (LostMoves.JudgeHeld(state, cancelled, rollbacks) is { } held)
        {
            return held;
        }

        var plan = MovePlan.CreateForAllMoves(state, token);
        var mayBePlanned = LostMoves.ListUpcoming(state, plan, token)?.Any(move => IsBalancing(move.Kind)) ?? true;

        // A frozen cluster plans nothing, whatever it needs, and no plan has a shard that is rolling back.
        var isPlanInconclusive = state.Freeze is not null || rollbacks > 0;
        if (mayBePlanned || isPlanInconclusive)
        {
            return new(rollbacks, GoalVerdict.Pending, "no balancing move is running yet: see 'vectron-pd moves'");
        }

        if (cancelled is [.., var last])
        {
            return LostMoves.DescribeUnplanned(last.ShardId, remaining: 0);
        }

        if (Imbalance.Find(state, plan) is not { } imbalance)
        {
            return GoalStatus.Reached;
        }

        var reason = $"balancing cannot go on without you: {imbalance.Explanation}";
        return imbalance.NeedsOperator
            ? new(Remaining: 0, GoalVerdict.NeedsOperator, reason) { ConfirmMs = StuckShards.ConfirmMs }
            : new(Remaining: 0, GoalVerdict.Pending, imbalance.Explanation);
    }
}
