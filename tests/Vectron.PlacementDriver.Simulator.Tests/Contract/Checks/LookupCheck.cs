using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks where the driver routes a vector.</summary>
internal sealed class LookupCheck : IContractCheck
{
    public string Name => "lookup";

    public string Rule =>
        "GetWorker returns the shard that owns the vector, that shard's epoch, and the address of a live replica.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not { Request: GetWorkerRequest request, Response: GetWorkerResponse response })
        {
            yield break;
        }

        if (cluster.FindCertainCollection(request.Collection) is not { IsShardListComplete: true } collection)
        {
            yield break;
        }

        if (FindOwningShard(request.VectorId, collection, cluster) is not { } owner)
        {
            // The vector falls into a gap between the key ranges. KeyRangesCheck reports such gaps.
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

        if (DescribeWrongTarget(response.GrpcAddress, owner, cluster, exchange.CompletedAt) is { } wrongTarget)
        {
            yield return $"a request for shard {owner.Id} was routed to {wrongTarget}";
        }
    }

    private static ObservedShard? FindOwningShard(
        string vectorId, ObservedCollection collection, ObservedCluster cluster)
    {
        var shardsInIdOrder = collection.ShardIds.Select(id => cluster.Shards[id]);
        if (vectorId.Length == 0)
        {
            // An empty vector id selects the shard with the lowest id.
            return shardsInIdOrder.FirstOrDefault();
        }

        var hash = KeyHash.Of(vectorId);
        return shardsInIdOrder.FirstOrDefault(shard => shard.Range.Contains(hash));
    }

    // Returns null if requests for the shard may go to the address.
    private static string? DescribeWrongTarget(
        string address, ObservedShard shard, ObservedCluster cluster, TimeSpan now)
    {
        var worker = cluster.Workers.Values.FirstOrDefault(worker => worker.GrpcAddress == address);
        if (worker is null || !shard.Replicas.Contains(worker.Id))
        {
            return $"{address}, which has no replica of that shard";
        }

        if (worker.LastHeartbeatAt is not { } lastHeartbeat)
        {
            return null;
        }

        var silence = now - lastHeartbeat;
        if (silence > ObservedWorker.DeadAfter)
        {
            return $"worker {worker.Id}, which has been silent for {silence.TotalSeconds:0} s";
        }

        return null;
    }
}
