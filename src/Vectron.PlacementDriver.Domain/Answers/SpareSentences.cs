using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Health.Checkers;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Warns when moves use the last spare worker of a shard.</summary>
public static class SpareSentences
{
    /// <summary>Describes a shard without a spare worker; null if it has one.</summary>
    public static string? Of(PlacementSnapshot snapshot, Shard shard) => new HealthContext(snapshot).WorkersFor(shard).HasSpare(shard)
        ? null
        : Sentence.Of($"shard {shard.Id} has no spare worker: {SpareChecker.Consequence}");

    /// <summary>
    /// Describes the shards that would lose their last spare worker to the given balancing moves; null if there are
    /// none.
    /// </summary>
    public static string? After(PlacementSnapshot snapshot, IEnumerable<MoveStart> moves)
    {
        var context = new HealthContext(snapshot);
        ulong[] shards =
        [
            .. moves.Where(move => move.Kind == MoveKind.Rebalance
                    && snapshot.Shards[move.ShardId] is var shard
                    && !context.WorkersFor(shard).HasSpare(shard, exceptId: move.TargetId))
                .Select(move => move.ShardId).Order(),
        ];
        return shards.Length == 0 ? null : $"{Wording.Shards(shards)} will have no spare worker: {SpareChecker.Consequence}";
    }
}
