using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Checks routes against the driver's state. A replica is complete if it counts as holding all of the shard's vectors.
/// If a shard has a complete, serving replica, the shard's route must leave out every worker that is known to be dead
/// and every replica that may be incomplete.
/// </summary>
internal static class RouteInvariant
{
    /// <returns>A description of the violation, or null.</returns>
    public static string? Check(PlacementSnapshot state, GetCollectionStatusResponse status, ISet<Exemption> exemptions)
    {
        foreach (var route in status.Shards)
        {
            var shard = state.Shards[route.ShardId];
            if (!shard.Replicas.Any(workerId => CanServeRequests(state, shard, workerId)))
            {
                continue;
            }

            foreach (var address in route.ReplicaGrpcAddresses.Append(route.LeaderGrpcAddress).Where(address => address.Length > 0))
            {
                if (!shard.Replicas.Any(workerId => state.Workers[workerId].GrpcAddress == address && IsServingAndCredible(state, shard, workerId))
                    && !state.Workers.Values.Any(worker => worker is { IsSearchOnly: true, IsServing: true } && worker.GrpcAddress == address))
                {
                    if (IsBetterHolder(state, shard, address))
                    {
                        exemptions.Add(Exemption.RouteToHolder);
                        continue;
                    }

                    return $"the route of shard {shard.Id} contains {address}, which is dead or incomplete, although a complete replica is available";
                }
            }
        }

        return null;
    }

    // Whether a scrub found that every complete replica that can serve lacks something, but the one at the address not.
    private static bool IsBetterHolder(PlacementSnapshot state, Shard shard, string address)
    {
        // What only a marked copy holds may have been deleted.
        var lackingIds = (shard.Scrub?.Differences ?? [])
            .Where(difference => shard.Replicas.Contains(difference.HolderId))
            .Where(difference => !state.GetReplica(shard, difference.HolderId).IsMarked)
            .Select(difference => difference.WorkerId);
        var workers = shard.Replicas.Except(lackingIds).Select(id => state.Workers[id]).ToArray();
        return workers.Any(worker => worker.IsServing && worker.GrpcAddress == address)
            && !workers.Any(worker => CanServeRequests(state, shard, worker.Id));
    }

    private static bool IsServingAndCredible(PlacementSnapshot state, Shard shard, ulong workerId) => state.Workers[workerId].IsServing && state.IsCredible(shard, workerId);

    private static bool CanServeRequests(PlacementSnapshot state, Shard shard, ulong workerId) => IsServingAndCredible(state, shard, workerId)
        && shard.Move?.TargetId != workerId
        && state.GetReplica(shard, workerId)
                is { TakesPart: true, IsBehind: false, IsLeaving: false, HasOutlyingCount: false }
        && state.Workers[workerId].HungShards?.Contains(shard.Id) != true;
}
