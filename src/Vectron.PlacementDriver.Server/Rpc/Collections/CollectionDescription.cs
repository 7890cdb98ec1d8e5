using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.State;
using ShardStatus = Vectron.PlacementDriver.Planning.Shards.ShardStatus;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Builds the response to GetCollectionStatus.</summary>
internal static class CollectionDescription
{
    /// <summary>Describes a collection and its shards, sorted by key range.</summary>
    public static GetCollectionStatusResponse Of(PlacementSnapshot snapshot, Collection collection)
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

        return response;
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
