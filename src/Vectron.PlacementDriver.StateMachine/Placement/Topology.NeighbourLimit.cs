using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <content>Finds the locations to which a replica could move from its source, to spread its shard further.</content>
/// <remarks>
/// A move that spreads a shard must leave the replica with fewer <see cref="Neighbours"/> than it has on the move's
/// source. So the caller derives a <em>limit</em> from the source's neighbours. Other moves have a null limit, which
/// allows every location.
/// </remarks>
internal sealed partial class Topology
{
    /// <summary>Whether a replica that moves to this worker would have fewer neighbours than the limit.</summary>
    public static bool IsBelowNeighbourLimit(
        IPlacementState state, Shard shard, Worker target, ulong sourceId, Neighbours? limit)
    {
        if (limit is not { } exclusiveLimit)
        {
            return true;
        }

        var neighbours = CountNeighbours(state, shard, target, excludedId: sourceId);
        return IsBelow(state, target.Location, sourceId, neighbours, exclusiveLimit);
    }

    /// <summary>
    /// Whether this topology has a worker without a replica of the shard, at a location below the neighbour limit.
    /// </summary>
    public bool HasLocationBelowNeighbourLimit(IPlacementState state, Shard shard, ulong sourceId, Neighbours? limit)
    {
        if (limit is not { } exclusiveLimit)
        {
            return Workers.Any(worker => !shard.Replicas.Contains(worker.Id));
        }

        foreach (var racks in RacksByZone)
        {
            // As a shortcut, skip the zone if even a rack without neighbours would reach the limit.
            var inZone = CountInZoneAndRack(state, shard, racks[0].Location, excludedId: sourceId).InZone;
            if (new Neighbours(inZone, InRack: 0, OnHost: 0) >= exclusiveLimit)
            {
                continue;
            }

            foreach (var rack in racks)
            {
                if (HasWorkerBelowLimit(state, shard, rack, sourceId, exclusiveLimit))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static bool HasWorkerBelowLimit(
        IPlacementState state, Shard shard, RackWorkers rack, ulong sourceId, Neighbours limit)
    {
        var (inZone, inRack) = CountInZoneAndRack(state, shard, rack.Location, excludedId: sourceId);
        if (!IsBelow(state, rack.Location, sourceId, new Neighbours(inZone, inRack, OnHost: 0), limit))
        {
            return false;
        }

        // One worker stands for its host. So the loop passes only the few hosts that have a replica.
        foreach (var host in rack.Hosts)
        {
            var worker = host.FirstOrDefault(worker => !shard.Replicas.Contains(worker.Id));
            if (worker is not null && IsBelowNeighbourLimit(state, shard, worker, sourceId, limit))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsBelow(
        IPlacementState state, WorkerLocation location, ulong sourceId, Neighbours neighbours, Neighbours limit)
    {
        // A worker that names no zone could be anywhere, so it is no better than a source in a named zone.
        var isZoneUnnamed = location.Zone.Length == 0;
        if (isZoneUnnamed && IsInNamedZone(state, sourceId))
        {
            return false;
        }

        if (neighbours.InZone != limit.InZone)
        {
            return neighbours.InZone < limit.InZone;
        }

        if (neighbours.InRack != limit.InRack)
        {
            // A worker that names no rack could be in any rack, so it cannot win by its rack.
            var isRackNamed = location.Rack.Length > 0;
            return isRackNamed && neighbours.InRack < limit.InRack;
        }

        return neighbours.OnHost < limit.OnHost;
    }

    private static bool IsInNamedZone(IPlacementState state, ulong workerId) =>
        state.FindWorker(workerId) is { Location.Zone.Length: > 0 };
}
