using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>A move that a goal needs, and that has begun. A worker id of 0 stands for none.</summary>
public sealed record FollowedMove(ulong ShardId, MoveKind Kind, ulong SourceId, ulong TargetId)
{
    /// <summary>Whether the move has ended without its effect or is being rolled back, and no other has begun.</summary>
    internal bool IsCancelled(PlacementSnapshot state)
    {
        if (state.FindShard(ShardId) is not { Retiring: false } shard)
        {
            return false;
        }

        var lacksTarget = TargetId != 0 && !shard.Replicas.Contains(TargetId);
        return shard.Move?.IsRollBack ?? (lacksTarget || shard.Replicas.Contains(SourceId));
    }
}
