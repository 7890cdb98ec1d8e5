using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Each move of a plan has had its effect, and has ended.</summary>
public static class PlanGoal
{
    /// <summary>Judges moves that have begun. One that is done is no longer followed, and so stays done.</summary>
    public static GoalStatus Check(
        PlacementSnapshot state, IReadOnlyCollection<FollowedMove> moves, CancellationToken cancellationToken)
    {
        if (moves.FirstOrDefault(move => state.FindShard(move.ShardId) is not { Retiring: false }) is { } deleted)
        {
            var reason = $"shard {deleted.ShardId} was deleted before its move had finished";
            return new(moves.Count, GoalVerdict.Withdrawn, reason) { FollowedMoves = [.. moves] };
        }

        var unfinished = moves.Where(move => !IsDone(state.Shards[move.ShardId], move)).ToImmutableArray();
        if (unfinished.IsEmpty)
        {
            return GoalStatus.Reached;
        }

        Shard[] shards = [.. unfinished.Select(move => state.Shards[move.ShardId])];
        var status = LostMoves.Judge(state, unfinished, shards.Length, cancellationToken)
            ?? StuckShards.Judge(state, shards.Length, shards, needingCopies: []);
        return status with { FollowedMoves = unfinished };
    }

    private static bool IsDone(Shard shard, FollowedMove move)
    {
        if (shard.Replicas.Contains(move.SourceId) || (shard.Move is { } running && IsRelated(running, move)))
        {
            return false;
        }

        // A move that was planned again may have had another target.
        var isFull = shard.Replicas.Length >= shard.ReplicationFactor && shard.Move is not { Kind: MoveKind.FillUp };
        return move.TargetId == 0 || shard.Replicas.Contains(move.TargetId) || isFull;
    }

    // Whether a move is the planned one, its rollback, or takes its place.
    private static bool IsRelated(ShardMove running, FollowedMove planned) =>
        running.IsRollBack
        || (running.HasSource && running.SourceId == planned.SourceId)
        || (running.HasTarget && running.TargetId == planned.TargetId);
}
