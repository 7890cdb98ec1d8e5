using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Judges a goal that needs moves which the driver plans by itself, and then complete copies.</summary>
internal static class UnfinishedShards
{
    /// <summary>Judges the shards that are left, and follows their moves.</summary>
    public static GoalStatus Judge(
        PlacementSnapshot state, Shard[] needingMoves, Shard[] needingCopies, IEnumerable<FollowedMove> seen,
        CancellationToken cancellationToken)
    {
        var remaining = needingMoves.Length + needingCopies.Length;
        if (remaining == 0)
        {
            return GoalStatus.Reached;
        }

        var ids = needingMoves.Select(shard => shard.Id).ToImmutableSortedSet();
        var cancelled = seen.Where(move => ids.Contains(move.ShardId) && move.IsCancelled(state));
        var moves = LostMoves.ListRunning(needingMoves).AddRange(cancelled);
        var status = LostMoves.Judge(state, moves, remaining, cancellationToken)
            ?? StuckShards.Judge(state, remaining, needingMoves, needingCopies);
        return status with { FollowedMoves = moves };
    }
}
