using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <content>Finds the locations to which a replica could move from its source, to spread its shard further.</content>
/// <remarks>
/// A replica's <em>neighbours</em> are the shard's other replicas in the same zone or rack. A move that spreads a shard
/// must leave the replica with fewer neighbours than it has on the move's source. So the caller derives a
/// <em>limit</em> from the source's neighbours. Other moves have a null limit, which allows every location.
/// </remarks>
internal sealed partial class Topology
{
    /// <summary>Whether a replica that moves to this location would have fewer neighbours than the limit.</summary>
    /// <remarks>
    /// The zone count decides, and the rack count breaks a tie. For example, (InZone: 1, InRack: 1) and (2, 0) are
    /// below the limit (2, 1), but (2, 1) and (3, 0) are not.
    /// </remarks>
    public static bool IsBelowNeighbourLimit(
        IPlacementState state, Shard shard, WorkerLocation location, ulong sourceId, (int InZone, int InRack)? limit)
    {
        if (limit is not { } exclusiveLimit)
        {
            return true;
        }

        // A worker that names no zone could be anywhere, so it is no better than a source in a named zone.
        var isZoneUnnamed = location.Zone.Length == 0;
        if (isZoneUnnamed && IsInNamedZone(state, sourceId))
        {
            return false;
        }

        var (inZone, inRack) = CountNeighbours(state, shard, location, excludedId: sourceId);
        if (inZone != exclusiveLimit.InZone)
        {
            return inZone < exclusiveLimit.InZone;
        }

        // A worker that names no rack could be in any rack, so it cannot win the tie.
        var isRackNamed = location.Rack.Length > 0;
        return isRackNamed && inRack < exclusiveLimit.InRack;
    }

    private static bool IsInNamedZone(IPlacementState state, ulong workerId) =>
        state.FindWorker(workerId) is { Location.Zone.Length: > 0 };

    /// <summary>
    /// Whether this topology has a worker without a replica of the shard, at a location below the neighbour limit.
    /// </summary>
    public bool HasLocationBelowNeighbourLimit(
        IPlacementState state, Shard shard, ulong sourceId, (int InZone, int InRack)? limit)
    {
        foreach (var racks in racksByZone)
        {
            // As a shortcut, skip the zone if even a rack without neighbours would reach the limit.
            if (limit is { } exclusiveLimit)
            {
                var inZone = CountNeighbours(state, shard, racks[0].Location, excludedId: sourceId).InZone;
                var isZoneTooCrowded = (InZone: inZone, InRack: 0).CompareTo(exclusiveLimit) >= 0;
                if (isZoneTooCrowded)
                {
                    continue;
                }
            }

            foreach (var (location, workerCount) in racks)
            {
                if (!IsBelowNeighbourLimit(state, shard, location, sourceId, limit))
                {
                    continue;
                }

                var hasWorkerWithoutReplica = workerCount > CountReplicasInRack(shard, location);
                if (hasWorkerWithoutReplica)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private int CountReplicasInRack(Shard shard, WorkerLocation rack)
    {
        var count = 0;
        foreach (var id in shard.Replicas)
        {
            if (workersById.Find(id) is { } worker && rackComparer.Compare(worker.Location, rack) == 0)
            {
                count++;
            }
        }

        return count;
    }
}
