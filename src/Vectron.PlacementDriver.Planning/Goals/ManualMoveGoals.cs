using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>The goals of an operator who starts or cancels one move.</summary>
public static class ManualMoveGoals
{
    /// <summary>No move of the shard has to wait for the first report of its leader.</summary>
    public static GoalStatus CheckFirstReport(PlacementSnapshot state, ulong shardId)
    {
        if (state.Freeze is not null || state.FindShard(shardId) is not { } shard)
        {
            return GoalStatus.Reached;
        }

        var obstacle = MoveStartRule.FindObstacle(state, shard) ?? LeaderIndexRule.FindObstacle(state, shard);
        return obstacle is { Code: MessageCode.ShardNeverLed or MessageCode.LeaderIndexUnknown }
            ? new(Remaining: 1, GoalVerdict.Pending, obstacle.ToString())
            : GoalStatus.Reached;
    }

    /// <summary>The target has replaced the source.</summary>
    public static GoalStatus CheckMove(PlacementSnapshot state, ulong shardId, ulong sourceId, ulong targetId)
    {
        var shard = state.FindShard(shardId);
        var hasMoved = shard is not null
            && shard.Replicas.Contains(targetId)
            && !shard.Replicas.Contains(sourceId)
            && shard.Move?.SourceId != sourceId;
        if (hasMoved)
        {
            return GoalStatus.Reached;
        }

        // A cancelled move may still be rolling back, which has no target.
        if (shard?.Move?.TargetId == targetId)
        {
            return StuckShards.Judge(state, remaining: 1, [shard], needingCopies: []);
        }

        var reason = $"the move of shard {shardId} ended without moving the replica: "
            + $"see 'vectron-pd history --shard {shardId}'";
        return new(Remaining: 1, GoalVerdict.Withdrawn, reason);
    }

    /// <summary>The shard is not rolling a move back.</summary>
    public static GoalStatus CheckRollback(PlacementSnapshot state, ulong shardId) =>
        state.FindShard(shardId) is { Move.HasTarget: false } shard
            ? StuckShards.Judge(state, remaining: 1, [shard], needingCopies: [])
            : GoalStatus.Reached;
}
