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

        ShortenRoutes(response, snapshot, maxBytes);
        return response;
    }

    // Any serving worker of a route can answer, so a shorter route still works. The longest routes lose an address
    // until the response fits.
    private static void ShortenRoutes(GetCollectionStatusResponse response, PlacementSnapshot snapshot, int maxBytes)
    {
        var excessBytes = response.CalculateSize() - maxBytes;
        if (excessBytes <= 0)
        {
            return;
        }

        var servingAddresses = snapshot.Workers.Values
            .Where(worker => worker.IsServing)
            .Select(worker => worker.GrpcAddress)
            .ToHashSet(StringComparer.Ordinal);
        while (excessBytes > 0 && response.Shards.Max(shard => shard.ReplicaGrpcAddresses.Count) is > 1 and var longest)
        {
            foreach (var shard in response.Shards.Where(shard => shard.ReplicaGrpcAddresses.Count == longest))
            {
                var index = ChooseAddressToDrop(shard, servingAddresses);
                excessBytes -= CodedOutputStream.ComputeStringSize(shard.ReplicaGrpcAddresses[index])
                    + CodedOutputStream.ComputeTagSize(Protocol.V1.ShardStatus.ReplicaGrpcAddressesFieldNumber);
                shard.ReplicaGrpcAddresses.RemoveAt(index);
            }
        }
    }

    // The leader always stays. Replicas that do not serve go first, and then the last address: that of a search-only
    // worker, if the route has one.
    private static int ChooseAddressToDrop(Protocol.V1.ShardStatus shard, HashSet<string> servingAddresses)
    {
        var addresses = shard.ReplicaGrpcAddresses;
        for (var i = 0; i < Math.Min(shard.Replicas.Count, addresses.Count); i++)
        {
            if (addresses[i] != shard.LeaderGrpcAddress && !servingAddresses.Contains(addresses[i]))
            {
                return i;
            }
        }

        return addresses[^1] == shard.LeaderGrpcAddress ? addresses.Count - 2 : addresses.Count - 1;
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
