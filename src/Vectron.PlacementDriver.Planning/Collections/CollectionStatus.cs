using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Collections;

/// <summary>Reports the status of a collection.</summary>
/// <remarks>
/// If "books" is deleted and created again, workers may still run shards of the old "books". Such a shard is called
/// <em>superseded</em>. A fan-out search names only the collection, so it covers the superseded shards too.
/// A worker can have such a shard in two places: among its <see cref="Worker.RetiringShards"/>, or as its
/// <see cref="Worker.LastShard"/>. It keeps running its last shard because it ignores an empty assignment list.
/// </remarks>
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
        var statuses = GetShardStatuses(snapshot, collection);
        var mayFindDeletedVectors = FindWorkersWithSupersededShards(snapshot, collection, statuses).Any();
        return mayFindDeletedVectors ? [.. statuses.Select(status => status with { IsReady = false })] : statuses;
    }

    /// <summary>
    /// Finds the workers that still run a collection's superseded shards, and are in its routes or about to enter them.
    /// </summary>
    /// <inheritdoc cref="Of"/>
    public static IEnumerable<Worker> FindWorkersWithDeletedShards(PlacementSnapshot snapshot, Collection collection) =>
        FindWorkersWithSupersededShards(snapshot, collection, GetShardStatuses(snapshot, collection));

    private static ImmutableArray<ShardStatus> GetShardStatuses(PlacementSnapshot snapshot, Collection collection) =>
        [.. collection.Routes.ShardIds.Select(id => ShardRouter.GetRoute(snapshot, snapshot.Shards[id]))];

    private static IEnumerable<Worker> FindWorkersWithSupersededShards(
        PlacementSnapshot snapshot, Collection collection, ImmutableArray<ShardStatus> statuses)
    {
        // A serving member that is not among a route's targets may enter the route at any time.
        var workers = statuses.SelectMany(status => status.Targets.Concat(FindServingMembers(snapshot, status.Shard)));
        var candidates = workers
            .Where(worker => !worker.IsSearchOnly && MayRunSupersededShard(worker))
            .DistinctBy(worker => worker.Id);
        return candidates.Where(worker => RunsSupersededShard(snapshot, worker, collection));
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

    // A cheap first filter, which does not ask which collection the shards belong to.
    private static bool MayRunSupersededShard(Worker worker) =>
        worker.LastShard is not null || !worker.RetiringShards.IsEmpty;

    private static bool RunsSupersededShard(PlacementSnapshot snapshot, Worker worker, Collection collection)
    {
        foreach (var id in worker.RetiringShards)
        {
            var shard = snapshot.Shards[id];
            var isInAssignmentList = ShardRetirement.IsListed(snapshot, shard, worker.Id);
            if (isInAssignmentList && IsSupersededBy(snapshot, shard, collection))
            {
                return true;
            }
        }

        return worker.LastShard is { } lastShard && IsSupersededBy(snapshot, lastShard, collection);
    }

    private static bool IsSupersededBy(PlacementSnapshot snapshot, Shard shard, Collection collection) =>
        shard.Collection == collection.Name && ShardRetirement.IsSuperseded(snapshot, shard);
}
