using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>Reports the status of a collection.</summary>
public static class CollectionStatus
{
    /// <summary>
    /// Returns the status of each shard, in order of key range. None is ready while searches may find deleted vectors.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    public static ImmutableArray<ShardStatus> Of(PlacementSnapshot snapshot, Collection collection)
    {
        var routes = GetRoutes(snapshot, collection);
        return FindWorkersWithDeletedShards(snapshot, collection, routes).Any() ? [.. routes.Select(route => route with { IsReady = false })] : routes;
    }

    /// <summary>
    /// Finds the workers that still run shards of a deleted collection of the same name, among those that are in a
    /// collection's routes or about to enter them. A fan-out search names only the collection, so it covers those shards too.
    /// </summary>
    /// <inheritdoc cref="Of"/>
    public static IEnumerable<Worker> FindWorkersWithDeletedShards(PlacementSnapshot snapshot, Collection collection) =>
        FindWorkersWithDeletedShards(snapshot, collection, GetRoutes(snapshot, collection));

    private static ImmutableArray<ShardStatus> GetRoutes(PlacementSnapshot snapshot, Collection collection) =>
        [.. collection.Routes.ShardIds.Select(id => ShardRouter.GetRoute(snapshot, snapshot.Shards[id]))];

    private static IEnumerable<Worker> FindWorkersWithDeletedShards(PlacementSnapshot snapshot, Collection collection, ImmutableArray<ShardStatus> routes) =>
        routes.SelectMany(route => route.Targets.Concat(
                route.Shard.Replicas.Select(snapshot.FindWorker).OfType<Worker>().Where(worker => worker is { IsServing: true, IsSuspect: false })))
            .Where(worker => !worker.IsSearchOnly && (worker.LastShard is not null || !worker.RetiringShards.IsEmpty))
            .DistinctBy(worker => worker.Id)
            .Where(worker => worker.RetiringShards.Select(id => snapshot.Shards[id])
                .Where(shard => ShardRetirement.IsListed(snapshot, shard, worker.Id))
                .Append(worker.LastShard)
                .Any(shard => shard?.Collection == collection.Name && ShardRetirement.IsSuperseded(snapshot, shard)));
}
