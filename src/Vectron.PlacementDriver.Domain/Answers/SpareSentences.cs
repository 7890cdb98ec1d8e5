using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Names the shards that have used up their spare workers, so that a dead replica could not be replaced.</summary>
public static class SpareSentences
{
    private const string Consequence = "a dead replica can be replaced only after you add a worker";

    /// <summary>Describes the shards without a spare worker. Walks over all shards.</summary>
    /// <returns>Null when there are none.</returns>
    public static string? Of(PlacementSnapshot snapshot) => Of(snapshot, snapshot.Shards.Values);

    /// <summary>Describes those of some shards that have no spare worker.</summary>
    /// <returns>Null when there are none.</returns>
    public static string? Of(PlacementSnapshot snapshot, IEnumerable<Shard> candidates)
    {
        var context = new PlacementContext(snapshot, isLimited: false);
        ulong[] shards = [.. candidates.Where(shard => HasNone(context, shard)).Select(shard => shard.Id)];
        return shards.Length == 0 ? null : $"{Wording.Shards(shards)} {(shards.Length == 1 ? "has" : "have")} no spare worker: {Consequence}";
    }

    /// <summary>Describes the shards whose last spare worker some balancing moves use.</summary>
    /// <returns>Null when there are none.</returns>
    public static string? After(PlacementSnapshot snapshot, IEnumerable<MoveStart> moves)
    {
        var context = new PlacementContext(snapshot, isLimited: false);
        ulong[] shards =
        [
            .. moves.Where(move => move.Kind == MoveKind.Rebalance && SpareDecider.CountSpare(context, snapshot.Shards[move.ShardId]) <= 1)
                .Select(move => move.ShardId).Order(),
        ];
        return shards.Length == 0 ? null : $"{Wording.Shards(shards)} will have no spare worker: {Consequence}";
    }

    // A cluster with only as many workers as replicas never had a spare one. That is reported for the cluster, not for each shard.
    private static bool HasNone(PlacementContext context, Shard shard) =>
        !shard.Retiring
        && (shard.Move is { Kind: MoveKind.Rebalance } || shard.FormerHosts.Any(former => former.WasMember))
        && SpareDecider.CountSpare(context, shard) == 0;
}
