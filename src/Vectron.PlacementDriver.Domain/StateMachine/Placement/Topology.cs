using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>A set of workers, grouped by zone and rack.</summary>
/// <remarks>
/// A replica's <em>neighbours</em> are the shard's other replicas in the same zone or rack. A move that spreads a shard
/// needs a target below a <em>neighbour limit</em>. The zone count decides, and the rack count breaks a tie. For
/// example, (InZone: 1, InRack: 1) and (2, 0) are below the limit (2, 1), but (2, 1) and (3, 0) are not.
/// </remarks>
internal sealed class Topology
{
    private readonly WorkerIndex index;
    private readonly LocationComparer byRack;

    // The racks of each zone, with their numbers of workers.
    private readonly (WorkerLocation Location, int WorkerCount)[][] racksByZone;

    /// <summary>Groups the workers, which must be sorted by id.</summary>
    public Topology(ImmutableArray<Worker> workers, int featureLevel)
    {
        byRack = LocationComparer.ByRack(featureLevel);
        var workerCountsByRack = new SortedDictionary<WorkerLocation, int>(byRack);
        foreach (var worker in workers)
        {
            workerCountsByRack[worker.Location] = workerCountsByRack.GetValueOrDefault(worker.Location) + 1;
        }

        Workers = workers;
        RackCount = workerCountsByRack.Count;
        index = new WorkerIndex([.. workers]);
        var racks = workerCountsByRack.Select(entry => (Location: entry.Key, WorkerCount: entry.Value));
        var zones = racks.GroupBy(rack => LocationComparer.GetZoneKey(rack.Location, featureLevel));
        racksByZone = [.. zones.Select(zone => zone.ToArray())];
    }

    public ImmutableArray<Worker> Workers { get; }

    public int Count => Workers.Length;

    public int ZoneCount => racksByZone.Length;

    public int RackCount { get; }

    public bool Contains(ulong workerId) => index.Contains(workerId);

    /// <summary>
    /// Counts a shard's replicas in the location's zone, and in its rack. Replicas on the excluded workers are ignored.
    /// With <paramref name="usesSettledLocations"/>, a worker whose location has just changed counts at its former
    /// location: see <see cref="WorkerChange.GetSettledLocation"/>.
    /// </summary>
    public static (int InZone, int InRack) CountNeighbours(
        IPlacementState state,
        Shard shard,
        WorkerLocation location,
        ulong excludedId,
        ulong secondExcludedId = 0,
        bool usesSettledLocations = false)
    {
        var level = state.FeatureLevel;
        var zone = LocationComparer.GetZoneKey(location, level);
        var rack = LocationComparer.GetRackKey(location, level);
        var inZone = 0;
        var inRack = 0;
        foreach (var id in shard.Replicas)
        {
            var isExcluded = id == excludedId || id == secondExcludedId;
            if (isExcluded || state.FindWorker(id) is not { } worker)
            {
                continue;
            }

            var other = usesSettledLocations ? WorkerChange.GetSettledLocation(state, worker) : worker.Location;
            if (LocationComparer.GetZoneKey(other, level) == zone)
            {
                inZone++;
                if (LocationComparer.GetRackKey(other, level) == rack)
                {
                    inRack++;
                }
            }
        }

        return (inZone, inRack);
    }

    /// <summary>
    /// The highest number of a shard's replicas in any one zone, and in any one rack. Workers that report no rack do
    /// not count as sharing a rack.
    /// </summary>
    public static (int InZone, int InRack) CountMaxColocated(IPlacementState state, Shard shard)
    {
        // Each count includes the replica itself, in addition to its neighbours.
        var maxInZone = 1;
        var maxInRack = 1;

        // The last replica is skipped: if it shares a zone or rack, it is counted as an earlier replica's neighbour.
        for (var i = 0; i < shard.Replicas.Length - 1; i++)
        {
            if (state.FindWorker(shard.Replicas[i]) is { } worker)
            {
                var (inZone, inRack) = CountNeighbours(state, shard, worker.Location, excludedId: worker.Id);
                maxInZone = Math.Max(maxInZone, inZone + 1);
                var reportsRack = worker.Location.Rack.Length > 0;
                if (reportsRack)
                {
                    maxInRack = Math.Max(maxInRack, inRack + 1);
                }
            }
        }

        return (maxInZone, maxInRack);
    }

    /// <summary>Whether a shard keeps its majority after the failure of any single zone.</summary>
    public static bool SurvivesAnyZoneFailure(IPlacementState state, Shard shard)
    {
        var survivorCount = shard.Replicas.Length - CountMaxColocated(state, shard).InZone;
        return survivorCount > shard.Replicas.Length / 2;
    }

    /// <summary>
    /// Whether any of these workers could take a new replica of the shard without reaching the neighbour limit.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="sourceId">The worker whose replica would leave.</param>
    /// <param name="limit">The neighbour limit; null for no limit.</param>
    public bool HasLocationBelowNeighbourLimit(
        IPlacementState state, Shard shard, ulong sourceId, (int InZone, int InRack)? limit)
    {
        foreach (var racks in racksByZone)
        {
            // As a shortcut, skip a zone in which no rack can be below the limit.
            var locationInZone = racks[0].Location;
            if (limit is not null && IsWholeZoneAtLimit(state, shard, locationInZone, sourceId, limit.Value))
            {
                continue;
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

    /// <summary>
    /// Whether a replica at this location would have fewer neighbours than the limit. A worker that reports no zone or
    /// rack could be anywhere, so moving a replica to it never counts as spreading the replicas further.
    /// </summary>
    public static bool IsBelowNeighbourLimit(
        IPlacementState state, Shard shard, WorkerLocation location, ulong sourceId, (int InZone, int InRack)? limit)
    {
        if (limit is not { } exclusiveLimit)
        {
            return true;
        }

        var (inZone, inRack) = CountNeighbours(state, shard, location, excludedId: sourceId);

        // A replica must not move from a named zone to an unnamed zone.
        var isZoneUnnamed = location.Zone.Length == 0;
        if (isZoneUnnamed && IsInNamedZone(state, sourceId))
        {
            return false;
        }

        if (inZone != exclusiveLimit.InZone)
        {
            return inZone < exclusiveLimit.InZone;
        }

        var isRackNamed = location.Rack.Length > 0;
        return isRackNamed && inRack < exclusiveLimit.InRack;
    }

    private static bool IsWholeZoneAtLimit(
        IPlacementState state, Shard shard, WorkerLocation location, ulong sourceId, (int InZone, int InRack) limit)
    {
        var inZone = CountNeighbours(state, shard, location, excludedId: sourceId).InZone;
        if (inZone != limit.InZone)
        {
            return inZone > limit.InZone;
        }

        // The racks decide, and not even a rack without neighbours is below a limit of 0.
        return limit.InRack <= 0;
    }

    private static bool IsInNamedZone(IPlacementState state, ulong workerId) =>
        state.FindWorker(workerId) is { Location.Zone.Length: > 0 };

    private int CountReplicasInRack(Shard shard, WorkerLocation rack)
    {
        var count = 0;
        foreach (var id in shard.Replicas)
        {
            if (index.Find(id) is { } worker && byRack.Compare(worker.Location, rack) == 0)
            {
                count++;
            }
        }

        return count;
    }
}
