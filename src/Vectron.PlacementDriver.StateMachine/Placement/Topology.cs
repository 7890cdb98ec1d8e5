using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>A set of workers, grouped by zone, rack and host. Not thread-safe.</summary>
/// <remarks>Each grouping is made on first use, because a cluster can have a topology for each collection.</remarks>
/// <param name="workers">The workers, which must be sorted by id.</param>
/// <param name="featureLevel">The cluster's feature level.</param>
internal sealed partial class Topology(ImmutableArray<Worker> workers, int featureLevel)
{
    private WorkerIndex? workersById;
    private int? rackCount;
    private int? hostCount;

    public ImmutableArray<Worker> Workers => workers;

    public int Count => Workers.Length;

    public int ZoneCount => RacksByZone.Length;

    public int RackCount => rackCount ??= RacksByZone.Sum(racks => racks.Length);

    /// <summary>The number of hosts, except those whose workers are all being drained.</summary>
    public int HostCount => hostCount ??= Hosts.Count(host => host.Any(worker => !worker.IsDraining));

    /// <summary>Whether some host has several workers.</summary>
    public bool HasSharedHost => Hosts.Count < Count;

    private ILookup<string, Worker> Hosts => field ??= Workers.ToLookup(HostName.Of, StringComparer.Ordinal);

    private RackWorkers[][] RacksByZone => field ??= GroupByZoneAndRack();

    public bool Contains(ulong workerId) => (workersById ??= new WorkerIndex([.. workers])).Contains(workerId);

    /// <summary>
    /// Counts a shard's replicas in a worker's failure domains. Replicas on the excluded workers are ignored. With
    /// <paramref name="usesSettledLocations"/>, a replica whose worker has just changed its location counts at the
    /// former one: see <see cref="WorkerChange.GetSettledLocation"/>.
    /// </summary>
    public static Neighbours CountNeighbours(
        IPlacementState state,
        Shard shard,
        Worker worker,
        ulong excludedId,
        ulong secondExcludedId = 0,
        bool usesSettledLocations = false)
    {
        var (inZone, inRack) = CountInZoneAndRack(
            state, shard, worker.Location, excludedId, secondExcludedId, usesSettledLocations);
        return new Neighbours(inZone, inRack, CountOnHost(state, shard, worker, excludedId, secondExcludedId));
    }

    /// <summary>The highest number of a shard's replicas on any one host.</summary>
    public static int CountMaxOnHost(IPlacementState state, Shard shard)
    {
        // The last replica is skipped: if it shares a host, it is counted as an earlier replica's neighbour.
        var max = 1;
        for (var i = 0; i < shard.Replicas.Length - 1; i++)
        {
            if (state.FindWorker(shard.Replicas[i]) is { } worker)
            {
                max = Math.Max(max, CountOnHost(state, shard, worker, excludedId: worker.Id) + 1);
            }
        }

        return max;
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
                var (inZone, inRack) = CountInZoneAndRack(state, shard, worker.Location, excludedId: worker.Id);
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

    private RackWorkers[][] GroupByZoneAndRack()
    {
        var racksByLocation = new SortedDictionary<WorkerLocation, RackWorkers>(LocationComparer.ByRack(featureLevel));
        foreach (var worker in workers)
        {
            if (!racksByLocation.TryGetValue(worker.Location, out var rack))
            {
                rack = new RackWorkers(worker.Location);
                racksByLocation.Add(worker.Location, rack);
            }

            rack.Workers.Add(worker);
        }

        var zones = racksByLocation.Values.GroupBy(rack => LocationComparer.GetZoneKey(rack.Location, featureLevel));
        return [.. zones.Select(zone => zone.ToArray())];
    }

    private static (int InZone, int InRack) CountInZoneAndRack(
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

    private static int CountOnHost(
        IPlacementState state, Shard shard, Worker worker, ulong excludedId, ulong secondExcludedId = 0)
    {
        if (!HostName.IsFailureDomain(state.FeatureLevel))
        {
            return 0;
        }

        var count = 0;
        foreach (var id in shard.Replicas)
        {
            var isExcluded = id == excludedId || id == secondExcludedId;
            if (!isExcluded && state.FindWorker(id) is { } other && HostName.IsShared(worker, other))
            {
                count++;
            }
        }

        return count;
    }

    private sealed class RackWorkers(WorkerLocation location)
    {
        public WorkerLocation Location => location;

        public List<Worker> Workers { get; } = [];

        public IGrouping<string, Worker>[] Hosts =>
            field ??= [.. Workers.GroupBy(HostName.Of, StringComparer.Ordinal)];
    }
}
