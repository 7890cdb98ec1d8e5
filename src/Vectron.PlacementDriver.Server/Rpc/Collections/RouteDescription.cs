using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Builds the response to GetWorker.</summary>
internal static class RouteDescription
{
    // How long a gateway may cache a route before requesting it again.
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(20);

    /// <summary>Builds a response that routes requests for a shard to the given worker.</summary>
    public static GetWorkerResponse Of(Shard shard, Worker worker, DateTimeOffset now) => new()
    {
        GrpcAddress = worker.GrpcAddress,
        ShardId = checked((uint)shard.Id),
        ShardEpoch = shard.RouteEpoch,
        LeaseExpiryUnixMs = (now + LeaseDuration).ToUnixTimeMilliseconds(),
    };
}
