using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>Reports the status of a collection.</summary>
public static class CollectionStatus
{
    /// <summary>Returns the status of each shard, in order of key range.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    public static ImmutableArray<ShardStatus> Of(PlacementSnapshot snapshot, Collection collection) =>
        [.. collection.Routes.ShardIds.Select(id => ShardRouter.GetRoute(snapshot, snapshot.Shards[id]))];
}
