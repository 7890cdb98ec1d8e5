using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>
/// An immutable routing table for one collection, built from one driver response. Lookups need no further calls. Fetch
/// new routes periodically (gateways do so every 30 s), and whenever a worker refuses a request for having an outdated
/// shard epoch.
/// </summary>
public sealed class CollectionRoutes
{
    private readonly RouteTable table;

    private CollectionRoutes(string collection, IEnumerable<CollectionShard> shards)
    {
        Collection = collection;
        Shards = [.. shards.OrderBy(shard => shard.Range.Start)];
        table = RouteTable.Create(Shards.Select(shard => (shard.Id, shard.Range)));
    }

    /// <summary>The collection's name.</summary>
    public string Collection { get; }

    /// <summary>The collection's shards, ordered by key range.</summary>
    public ImmutableArray<CollectionShard> Shards { get; }

    /// <summary>Builds the routes of a collection from its status.</summary>
    /// <param name="status">The collection's status, as returned by the driver.</param>
    /// <exception cref="ArgumentException">The shards do not cover the key space exactly once.</exception>
    public static CollectionRoutes From(GetCollectionStatusResponse status) =>
        new(status.Name, status.Shards.Select(ConvertShardStatus));

    /// <summary>Builds the routes of a collection from the state that a watch delivered.</summary>
    /// <param name="collection">The collection's name.</param>
    /// <param name="shards">All of the collection's shards.</param>
    /// <param name="workers">The workers by id.</param>
    /// <exception cref="ArgumentException">The shards do not cover the key space exactly once.</exception>
    internal static CollectionRoutes From(
        string collection, IEnumerable<ShardView> shards, IReadOnlyDictionary<ulong, WorkerView> workers) =>
        new(collection, shards.Select(shard => ConvertWatchedShard(shard, workers)));

    /// <summary>Returns the shard that owns a vector. Every id belongs to a shard.</summary>
    /// <param name="vectorId">The vector's id; any string is valid.</param>
    public CollectionShard ShardOf(string vectorId)
    {
        // The table and Shards are both ordered by key range, so a position means the same shard in both.
        var position = table.PositionOf(KeyHash.Of(vectorId));
        return Shards[position];
    }

    private static CollectionShard ConvertShardStatus(ShardStatus shard)
    {
        var range = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
        var servingAddress = shard.Ready ? shard.LeaderGrpcAddress : "";
        return new CollectionShard(
            shard.ShardId, range, shard.ShardEpoch, shard.LeaderGrpcAddress, [.. shard.ReplicaGrpcAddresses])
        {
            ServingAddress = servingAddress,
        };
    }

    private static CollectionShard ConvertWatchedShard(ShardView shard, IReadOnlyDictionary<ulong, WorkerView> workers)
    {
        var routeWorkers = FindRouteWorkers(shard, workers);
        var leader = workers.GetValueOrDefault(shard.LeaderId);
        var range = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
        var leaderAddress = leader?.GrpcAddress ?? "";
        ImmutableArray<string> replicaAddresses = [.. routeWorkers.Select(worker => worker.GrpcAddress)];
        return new CollectionShard(shard.ShardId, range, shard.Epoch, leaderAddress, replicaAddresses)
        {
            ServingAddress = ChooseServingAddress(leader, routeWorkers),
        };
    }

    private static List<WorkerView> FindRouteWorkers(ShardView shard, IReadOnlyDictionary<ulong, WorkerView> workers)
    {
        var routeWorkers = new List<WorkerView>(shard.RouteWorkerIds.Count);
        foreach (var workerId in shard.RouteWorkerIds)
        {
            if (workers.TryGetValue(workerId, out var worker))
            {
                routeWorkers.Add(worker);
            }
        }

        return routeWorkers;
    }

    private static string ChooseServingAddress(WorkerView? leader, List<WorkerView> routeWorkers)
    {
        if (leader is { Serving: true })
        {
            return leader.GrpcAddress;
        }

        var servingReplica = routeWorkers.Find(worker => worker is { Serving: true, SearchOnly: false });
        return servingReplica?.GrpcAddress ?? "";
    }
}
