using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Warns when moves use up a shard's last spare worker (an eligible worker that could join it).</summary>
public static class SpareWorkerWarnings
{
    /// <summary>Describes a shard without a spare worker; null if it has one.</summary>
    public static string? DescribeShard(PlacementSnapshot snapshot, Shard shard)
    {
        var context = new HealthContext(snapshot);
        return context.WillHaveSpareWorker(shard)
            ? null
            : InvariantText.Of($"shard {shard.Id} has {context.Advice.DescribeNoSpare([shard.Id])}");
    }

    /// <summary>
    /// Describes the shards that would have no spare worker left after the given balancing moves; null if there are
    /// none.
    /// </summary>
    public static string? DescribeAfterMoves(PlacementSnapshot snapshot, IEnumerable<MoveStart> moves)
    {
        var context = new HealthContext(snapshot);

        // The snapshot is from before the moves.
        ulong[] shardIds =
        [
            .. moves.Where(move => move.Kind == MoveKind.Rebalance)
                .Select(move => snapshot.Shards[move.ShardId])
                .Where(shard => !context.GetMatchingWorkers(shard).HasSpareWorkerAfterMove(shard))
                .Select(shard => shard.Id)
                .Order(),
        ];
        return shardIds.Length == 0
            ? null
            : $"{Wording.FormatShards(shardIds)} will have {context.Advice.DescribeNoSpare(shardIds)}";
    }
}
