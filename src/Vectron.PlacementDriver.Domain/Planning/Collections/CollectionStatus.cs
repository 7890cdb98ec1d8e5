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
        var mayFindDeletedVectors = FindWorkersRunningNamesake(snapshot, collection, routes).Any();
        return mayFindDeletedVectors ? [.. routes.Select(route => route with { IsReady = false })] : routes;
    }

    /// <summary>
    /// Finds the workers that still run shards of a deleted collection of the same name, among those that are in a
    /// collection's routes or about to enter them. A fan-out search names only the collection, so it covers those shards too.
    /// </summary>
    /// <inheritdoc cref="Of"/>
    public static IEnumerable<Worker> FindWorkersWithDeletedShards(PlacementSnapshot snapshot, Collection collection) =>
        FindWorkersRunningNamesake(snapshot, collection, GetRoutes(snapshot, collection));

    private static ImmutableArray<ShardStatus> GetRoutes(PlacementSnapshot snapshot, Collection collection) =>
        [.. collection.Routes.ShardIds.Select(id => ShardRouter.GetRoute(snapshot, snapshot.Shards[id]))];

    // A namesake is a shard of a deleted collection that had the same name.
    private static IEnumerable<Worker> FindWorkersRunningNamesake(
        PlacementSnapshot snapshot, Collection collection, ImmutableArray<ShardStatus> routes)
    {
        // A serving member that is not among a route's targets may enter the route at any time.
        var workers = routes.SelectMany(route => route.Targets.Concat(FindServingMembers(snapshot, route.Shard)));
        var candidates = workers
            .Where(worker => !worker.IsSearchOnly && HasDeletedShards(worker))
            .DistinctBy(worker => worker.Id);
        return candidates.Where(worker => RunsNamesake(snapshot, worker, collection));
    }

    private static IEnumerable<Worker> FindServingMembers(PlacementSnapshot snapshot, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (snapshot.FindWorker(id) is { IsServing: true, IsSuspect: false } worker)
            {
                yield return worker;
            }
        }
    }

    // LastShard is a deleted shard that the worker still runs, because workers ignore an empty assignment list.
    private static bool HasDeletedShards(Worker worker) =>
        worker.LastShard is not null || !worker.RetiringShards.IsEmpty;

    private static bool RunsNamesake(PlacementSnapshot snapshot, Worker worker, Collection collection)
    {
        foreach (var id in worker.RetiringShards)
        {
            var shard = snapshot.Shards[id];
            var isInAssignmentList = ShardRetirement.IsListed(snapshot, shard, worker.Id);
            if (isInAssignmentList && IsNamesake(snapshot, shard, collection))
            {
                return true;
            }
        }

        return worker.LastShard is { } lastShard && IsNamesake(snapshot, lastShard, collection);
    }

    private static bool IsNamesake(PlacementSnapshot snapshot, Shard shard, Collection collection) =>
        shard.Collection == collection.Name && ShardRetirement.IsSuperseded(snapshot, shard);
}
