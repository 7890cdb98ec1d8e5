using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Checks a GetWorker response against a collection's routes.</summary>
internal static class RouteCheck
{
    /// <summary>Describes what is wrong with a response. Returns null if the response is correct.</summary>
    public static string? FindProblem(CollectionRoutes routes, string vectorId, GetWorkerResponse response)
    {
        var owner = routes.ShardOf(vectorId);
        if (response.ShardId != owner.Id)
        {
            return $"'{vectorId}' (hash {KeyHash.Of(vectorId)}) was routed to shard {response.ShardId}, "
                + $"but it belongs to shard {owner.Id}";
        }

        // A leader that is being moved away is no longer listed as a replica, but it serves until a new leader takes
        // over.
        var address = response.GrpcAddress;
        var servesShard = owner.ReplicaAddresses.Contains(address) || owner.LeaderAddress == address;
        if (address.Length > 0 && servesShard)
        {
            return null;
        }

        return $"'{vectorId}' was routed to {address}, but shard {owner.Id} is led by '{owner.LeaderAddress}' "
            + $"and has replicas on {string.Join(", ", owner.ReplicaAddresses)}";
    }
}
