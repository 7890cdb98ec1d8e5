using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>A set of workers, grouped by zone and rack.</summary>
/// <remarks>A replica's <em>neighbours</em> are the shard's other replicas in the same zone or rack.</remarks>
internal sealed partial class Topology
{
    private readonly WorkerIndex workersById;
    private readonly LocationComparer rackComparer;

    // The racks of each zone, with their numbers of workers.
    private readonly (WorkerLocation Location, int WorkerCount)[][] racksByZone;

    /// <summary>Groups the workers, which must be sorted by id.</summary>
    public Topology(ImmutableArray<Worker> workers, int featureLevel)
    {
        rackComparer = LocationComparer.ByRack(featureLevel);
        var workerCountsByRack = new SortedDictionary<WorkerLocation, int>(rackComparer);
        foreach (var worker in workers)
        {
            workerCountsByRack[worker.Location] = workerCountsByRack.GetValueOrDefault(worker.Location) + 1;
        }

        Workers = workers;
        RackCount = workerCountsByRack.Count;
        workersById = new WorkerIndex([.. workers]);
        var racks = workerCountsByRack.Select(entry => (Location: entry.Key, WorkerCount: entry.Value));
        var zones = racks.GroupBy(rack => LocationComparer.GetZoneKey(rack.Location, featureLevel));
        racksByZone = [.. zones.Select(zone => zone.ToArray())];
    }

    public ImmutableArray<Worker> Workers { get; }

    public int Count => Workers.Length;

    public int ZoneCount => racksByZone.Length;

    public int RackCount { get; }

    public bool Contains(ulong workerId) => workersById.Contains(workerId);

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
}
