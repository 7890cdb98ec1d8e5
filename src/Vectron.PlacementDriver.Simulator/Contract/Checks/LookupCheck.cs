using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks where the driver routes a vector.</summary>
internal sealed class LookupCheck : IContractCheck
{
    public string Name => "lookup";

    public string Rule =>
        "GetWorker returns the shard that owns the vector, that shard's epoch, and the address of a live replica.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: GetWorkerRequest request, Response: GetWorkerResponse response }
            || cluster.FindExistingCollection(request.Collection) is not { IsShardListComplete: true } collection)
        {
            yield break;
        }

        if (FindOwningShard(request.VectorId, collection, cluster) is not { } owner)
        {
            yield break;
        }

        if (response.ShardId != owner.Id)
        {
            yield return $"'{request.VectorId}' was routed to shard {response.ShardId}, but belongs to shard {owner.Id}";
            yield break;
        }

        if (response.ShardEpoch != owner.Epoch)
        {
            yield return $"shard {owner.Id} has epoch {response.ShardEpoch}, expected {owner.Epoch}";
        }

        if (response.LeaseExpiryUnixMs <= 0)
        {
            yield return "lease_expiry_unix_ms is missing";
        }

        var worker = cluster.Workers.Values.FirstOrDefault(worker => worker.GrpcAddress == response.GrpcAddress);
        if (worker is null || !owner.Replicas.Contains(worker.Id))
        {
            yield return $"a request for shard {owner.Id} was routed to {response.GrpcAddress}, which has no replica of that shard";
        }
        else if (worker.LastHeartbeatAt is { } lastHeartbeat && exchange.CompletedAt - lastHeartbeat > ObservedWorker.DeadAfter)
        {
            yield return $"a request for shard {owner.Id} was routed to worker {worker.Id}, which has been silent for "
                + $"{(exchange.CompletedAt - lastHeartbeat).TotalSeconds:0} s";
        }
    }

    // An empty vector id selects the shard with the lowest id. Returns null if the vector falls into a gap between the
    // ranges. KeyRangesCheck reports such gaps.
    private static ObservedShard? FindOwningShard(string vectorId, ObservedCollection collection, ObservedCluster cluster)
    {
        var hash = KeyHash.Of(vectorId);
        return collection.ShardIds.Select(id => cluster.Shards[id])
            .FirstOrDefault(shard => vectorId.Length == 0 || shard.Range.Contains(hash));
    }
}
