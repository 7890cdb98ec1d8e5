using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Checks whether removing a move's source now could cost the shard its majority or its data.</summary>
internal static class RemovalRisk
{
    /// <summary>Explains the risk; null if the removal is safe.</summary>
    public static CodedMessage? Find(IPlacementState state, Shard shard, ShardMove move)
    {
        var replicas = shard.Replicas;
        if (!replicas.Contains(move.SourceId) || replicas.Length == 1)
        {
            // The source has no replica of this shard, or has the only one.
            return MessageCode.NoReplicaToSpare.With(move.SourceId);
        }

        var isSourceLive = !state.GetReplica(shard, move.SourceId).IsAbsent;
        return FindSourceObstacle(state, shard, move, isSourceLive)
            ?? GroupReadiness.FindObstacleToRemoving(state, shard, move, isSourceLive)
            ?? (Learners.IsPromotedBy(shard, move)
                ? Learners.FindObstacleToPromotion(state, shard, move.TargetId)
                : null);
    }

    private static CodedMessage? FindSourceObstacle(
        IPlacementState state, Shard shard, ShardMove move, bool isSourceLive)
    {
        var isGivenUp = state.GetReplica(shard, move.SourceId) is { IsDead: true } or { IsLive: true, IsAbsent: true };
        if (move.RemovesFirst && !isGivenUp)
        {
            // Only a dead or stranded source may be removed before its replacement is added.
            return isSourceLive
                ? MessageCode.SourceBack.With(move.SourceId)
                : MessageCode.SourceNotDown.With(move.SourceId);
        }

        if (!isSourceLive)
        {
            var followerId = MoveObstacle.FindWorkerStillFollowing(state, move.SourceId);
            if (followerId != 0)
            {
                // Another worker still follows the source as a leader, so the source is only cut off from the driver.
                return MessageCode.SourceCutOff.With(followerId, move.SourceId);
            }
        }

        return null;
    }
}
