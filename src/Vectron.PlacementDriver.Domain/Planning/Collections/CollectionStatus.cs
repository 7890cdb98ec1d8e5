using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>Reports the status of a collection.</summary>
public static class CollectionStatus
{
    /// <summary>
    /// Returns the status of each shard, in order of key range. No shard is ready while searches may still find the
    /// vectors of a deleted collection of the same name.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    public static ImmutableArray<ShardStatus> Of(PlacementSnapshot snapshot, Collection collection)
    {
        var routes = GetRoutes(snapshot, collection);
        var mayFindDeletedVectors = FindWorkersWithDeletedShards(snapshot, collection, routes).Any();
        return mayFindDeletedVectors ? [.. routes.Select(route => route with { IsReady = false })] : routes;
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
        routes.SelectMany(route => route.Targets.Concat(FindServingMembers(snapshot, route.Shard)))
            .Where(worker => !worker.IsSearchOnly && HasDeletedShards(worker))
            .DistinctBy(worker => worker.Id)
            .Where(worker => RunsDeletedNamesake(snapshot, worker, collection));

    private static IEnumerable<Worker> FindServingMembers(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.Select(snapshot.FindWorker)
            .OfType<Worker>()
            .Where(worker => worker is { IsServing: true, IsSuspect: false });

    // LastShard is a deleted shard that the worker still runs, because workers ignore an empty assignment list.
    private static bool HasDeletedShards(Worker worker) =>
        worker.LastShard is not null || !worker.RetiringShards.IsEmpty;

    private static bool RunsDeletedNamesake(PlacementSnapshot snapshot, Worker worker, Collection collection)
    {
        foreach (var id in worker.RetiringShards)
        {
            var shard = snapshot.Shards[id];
            if (ShardRetirement.IsListed(snapshot, shard, worker.Id) && IsDeletedNamesake(shard))
            {
                return true;
            }
        }

        return IsDeletedNamesake(worker.LastShard);

        bool IsDeletedNamesake(Shard? shard) =>
            shard?.Collection == collection.Name && ShardRetirement.IsSuperseded(snapshot, shard);
    }
}
