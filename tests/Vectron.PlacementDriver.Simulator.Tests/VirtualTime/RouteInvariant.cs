using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Checks routes against the driver's state. If a shard has a complete, serving replica, its route must not contain a
/// worker that is known to be dead or a replica that may be incomplete.
/// </summary>
internal static class RouteInvariant
{
    /// <returns>A description of the violation, or null.</returns>
    public static string? Check(PlacementSnapshot state, GetCollectionStatusResponse status)
    {
        foreach (var route in status.Shards)
        {
            var shard = state.Shards[route.ShardId];
            if (!shard.Replicas.Any(id => Serves(state, shard, id)))
            {
                continue;
            }

            foreach (var address in route.ReplicaGrpcAddresses.Append(route.LeaderGrpcAddress).Where(address => address.Length > 0))
            {
                if (!shard.Replicas.Any(id => state.Workers[id].GrpcAddress == address && IsServingAndComplete(state, shard, id))
                    && !state.Workers.Values.Any(worker => worker is { IsSearchOnly: true, IsServing: true } && worker.GrpcAddress == address))
                {
                    return $"the route of shard {shard.Id} leads to {address}, which is dead or incomplete, while a complete replica serves";
                }
            }
        }

        return null;
    }

    private static bool IsServingAndComplete(PlacementSnapshot state, Shard shard, ulong id) => state.Workers[id].IsServing && state.IsComplete(shard, id);

    private static bool Serves(PlacementSnapshot state, Shard shard, ulong id) => IsServingAndComplete(state, shard, id)
        && shard.Move?.TargetId != id
        && state.Workers[id].StoppedSince(shard.Id) == 0
        && state.Workers[id].HungShards?.Contains(shard.Id) != true;
}
