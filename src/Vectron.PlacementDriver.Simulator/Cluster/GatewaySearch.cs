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
        var address = PickAddress(shard, queryHash);
        return findWorker(address)?.Search(shard.ShardId, shard.ShardEpoch);
    }

    /// <summary>
    /// A fan-out search. Picks a worker for every shard, and asks each of those workers to search all the shards that
    /// it runs under the collection's name. The requests carry no epochs.
    /// </summary>
    /// <returns>Null if one of the workers was not reached.</returns>
    public RequestOutcome? SearchAllShards(GetCollectionStatusResponse routes, ulong queryHash)
    {
        var addresses = routes.Shards
            .Select(shard => PickAddress(shard, queryHash))
            .Where(address => address.Length > 0)
            .Distinct()
            .ToArray();
        var workers = FindListeningWorkers(addresses);
        var isAnyWorkerDown = workers.Count < addresses.Length;
        if (addresses.Length == 0 || isAnyWorkerDown)
        {
            return null;
        }

        if (workers.Exists(worker => worker.HasDeletedVectors(routes.Name)))
        {
            return RequestOutcome.DeletedVectors;
        }

        foreach (var shard in routes.Shards)
        {
            var isCovered = workers.Exists(worker => worker.HasCompleteCopyOf(shard.ShardId))
                || IsCoveredByOtherShards(workers, routes.Name, shard);
            if (!isCovered)
            {
                return RequestOutcome.Incomplete;
            }
        }

        return RequestOutcome.Served;
    }

    // Around a split, the workers search other shards than the gateway's routes have.
    private static bool IsCoveredByOtherShards(List<SimulatedWorker> workers, string collection, ShardStatus shard)
    {
        var nextKey = (UInt128)shard.KeyRangeStart;
        var ranges = workers.SelectMany(worker => worker.GetSearchedRanges(collection));
        foreach (var range in ranges.OrderBy(range => range.Start))
        {
            if (range.Start <= nextKey)
            {
                nextKey = UInt128.Max(nextKey, (UInt128)range.End + 1);
            }
        }

        return nextKey > shard.KeyRangeEnd;
    }

    // Picks among the replicas, followed by the leader. Returns an empty address if the shard lists neither.
    private static string PickAddress(ShardStatus shard, ulong queryHash)
    {
        var replicas = shard.ReplicaGrpcAddresses;
        var hasLeader = shard.LeaderGrpcAddress.Length > 0;
        var candidateCount = hasLeader ? replicas.Count + 1 : replicas.Count;
        if (candidateCount == 0)
        {
            return "";
        }

        var hashForShard = queryHash ^ shard.ShardId;
        var index = (int)(hashForShard % (ulong)candidateCount);
        return index < replicas.Count ? replicas[index] : shard.LeaderGrpcAddress;
    }

    private List<SimulatedWorker> FindListeningWorkers(string[] addresses)
    {
        var workers = new List<SimulatedWorker>(addresses.Length);
        foreach (var address in addresses)
        {
            if (findWorker(address) is { } worker)
            {
                workers.Add(worker);
            }
        }

        return workers;
    }
}
