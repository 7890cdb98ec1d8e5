using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Checks the answer to a lookup against a collection's routes.</summary>
internal static class RouteCheck
{
    /// <summary>Returns a description of the error in an answer, or null if the answer is correct.</summary>
    public static string? Problem(CollectionRoutes routes, string vectorId, GetWorkerResponse answer)
    {
        var owner = routes.ShardOf(vectorId);
        if (answer.ShardId != owner.Id)
        {
            return $"'{vectorId}' (hash {KeyHash.Of(vectorId)}) was routed to shard {answer.ShardId}, "
                + $"but it belongs to shard {owner.Id}";
        }

        // A leader that is being moved away is no longer listed as a replica, but it serves until a new leader takes
        // over.
        return answer.GrpcAddress.Length > 0
            && (owner.ReplicaAddresses.Contains(answer.GrpcAddress) || owner.LeaderAddress == answer.GrpcAddress)
            ? null
            : $"'{vectorId}' was routed to {answer.GrpcAddress}, but shard {owner.Id} is led by '{owner.LeaderAddress}' and has replicas on "
                + string.Join(", ", owner.ReplicaAddresses);
    }
}
