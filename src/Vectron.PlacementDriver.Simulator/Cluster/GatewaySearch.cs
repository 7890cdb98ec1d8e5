using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Searches like the real gateway. It lists a shard's replicas, appends the shard's leader, and uses the query's hash
/// to pick one worker from that list. If that worker is down, the search fails without trying another worker.
/// </summary>
/// <param name="findWorker">Returns the worker that listens at an address, or null.</param>
internal sealed class GatewaySearch(Func<string, SimulatedWorker?> findWorker)
{
    /// <summary>The default search, which covers one shard. The query's hash also selects the shard.</summary>
    /// <returns>Null if the worker was not reached.</returns>
    public RequestOutcome? SearchOneShard(GetCollectionStatusResponse routes, ulong queryHash)
    {
        var shard = CachedRoutes.FindShard(routes, queryHash);
        return findWorker(PickAddress(shard, queryHash))?.Search(shard.ShardId, shard.ShardEpoch);
    }

    /// <summary>
    /// A fan-out search. Picks a worker for every shard, and asks each of those workers to search all the shards that
    /// it runs under the collection's name. The requests carry no epochs.
    /// </summary>
    /// <returns>Null if one of the workers was not reached.</returns>
    public RequestOutcome? SearchAllShards(GetCollectionStatusResponse routes, ulong queryHash)
    {
        var queriedWorkers = routes.Shards
            .Select(shard => PickAddress(shard, queryHash))
            .Where(address => address.Length > 0)
            .Distinct()
            .Select(findWorker)
            .ToArray();
        if (queriedWorkers.Length == 0 || queriedWorkers.Contains(null))
        {
            return null;
        }

        if (Array.Exists(queriedWorkers, worker => worker!.HasDeletedVectors(routes.Name)))
        {
            return RequestOutcome.DeletedVectors;
        }

        var coversAllShards = routes.Shards.All(
            shard => Array.Exists(queriedWorkers, worker => worker!.HasCompleteCopyOf(shard.ShardId)));
        return coversAllShards ? RequestOutcome.Served : RequestOutcome.Incomplete;
    }

    // Picks among the replicas, followed by the leader. Returns an empty address if the shard lists neither.
    private static string PickAddress(ShardStatus shard, ulong queryHash)
    {
        var replicas = shard.ReplicaGrpcAddresses;
        var count = replicas.Count + (shard.LeaderGrpcAddress.Length > 0 ? 1 : 0);
        var index = (int)((queryHash ^ shard.ShardId) % (ulong)Math.Max(1, count));
        return index < replicas.Count ? replicas[index] : shard.LeaderGrpcAddress;
    }
}
