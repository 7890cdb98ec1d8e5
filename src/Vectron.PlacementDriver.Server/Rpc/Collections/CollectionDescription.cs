using Google.Protobuf;
using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.State;
using ShardStatus = Vectron.PlacementDriver.Planning.Shards.ShardStatus;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Builds the response to GetCollectionStatus.</summary>
internal static class CollectionDescription
{
    /// <summary>Describes a collection and its shards, sorted by key range.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    /// <param name="maxBytes">The largest message that clients accept.</param>
    public static GetCollectionStatusResponse Of(
        PlacementSnapshot snapshot, Collection collection, int maxBytes = WorkerListing.MaxResponseBytes)
    {
        var response = new GetCollectionStatusResponse
        {
            Name = collection.Name,
            Dimension = collection.Dimension,
            Distance = DistanceName.Of(collection.Distance),
        };
        foreach (var status in CollectionStatus.Of(snapshot, collection))
        {
            response.Shards.Add(Describe(status));
        }

        ShortenRoutes(response, maxBytes);
        return response;
    }

    // Any worker of a route can answer, so a shorter route still works. The longest routes lose their last address
    // until the response fits. Those of search-only workers go first, and the leader's always stays.
    private static void ShortenRoutes(GetCollectionStatusResponse response, int maxBytes)
    {
        var excessBytes = response.CalculateSize() - maxBytes;
        while (excessBytes > 0 && response.Shards.Max(shard => shard.ReplicaGrpcAddresses.Count) is > 1 and var longest)
        {
            foreach (var shard in response.Shards.Where(shard => shard.ReplicaGrpcAddresses.Count == longest))
            {
                var addresses = shard.ReplicaGrpcAddresses;
                var index = addresses[^1] == shard.LeaderGrpcAddress ? longest - 2 : longest - 1;
                excessBytes -= CodedOutputStream.ComputeStringSize(addresses[index])
                    + CodedOutputStream.ComputeTagSize(Protocol.V1.ShardStatus.ReplicaGrpcAddressesFieldNumber);
                addresses.RemoveAt(index);
            }
        }
    }

    private static Protocol.V1.ShardStatus Describe(ShardStatus status)
    {
        var shard = status.Shard;
        var message = new Protocol.V1.ShardStatus
        {
            ShardId = checked((uint)shard.Id),
            LeaderId = shard.LeaderId,
            Ready = status.IsReady,
            KeyRangeStart = shard.Range.Start,
            KeyRangeEnd = shard.Range.End,
            ShardEpoch = shard.RouteEpoch,
            LeaderGrpcAddress = status.Leader?.GrpcAddress ?? "",
        };
        message.Replicas.AddRange(shard.RouteReplicas);

        // The addresses do not line up with the replicas: they may omit some, and include search-only workers.
        var workersToSearch = status.Targets;
        message.ReplicaGrpcAddresses.AddRange(workersToSearch.Select(worker => worker.GrpcAddress));
        return message;
    }
}
