using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// The workers that may get replicas (the candidates), grouped by zone and rack. Zones, racks and candidates are kept
/// sorted, so the least loaded candidate is found without scanning them all.
/// </summary>
/// <remarks>
/// "Least loaded" means first in the order of <see cref="LoadComparer"/>: furthest below its share of a collection, if
/// the pool was given shares, and then with the fewest replicas for its capacity.
/// </remarks>
internal sealed class CandidatePool
{
    // Among equally loaded candidates, placement prefers one that shares no shard with the workers already chosen. This
    // limit is high enough to find such a candidate. A higher limit would slow down placement in large clusters.
    private const int MaxTiedCandidates = 64;

    private const int MaxSampleSize = 256;
    private const int MaxSampleSizePerZone = 32;

    private readonly SortedByLoad<Zone> zones = new(LoadComparer.Instance);
    private readonly Candidate[] candidates;
    private readonly WorkerIndex index;
    private readonly SortedDictionary<WorkerLocation, Zone> zonesByLocation;
    private readonly SortedDictionary<WorkerLocation, Rack> racksByLocation;

    // Empty below the feature level at which hosts are failure domains.
    private readonly SortedDictionary<string, Host> hostsByName = new(StringComparer.Ordinal);

    /// <summary>Builds the pool from workers.</summary>
    /// <param name="workers">The workers that may get replicas, in any order.</param>
    /// <param name="getReplicaCount">Returns how many replicas a worker will hold when all moves are done.</param>
    /// <param name="getCapacity">Returns the capacity of a worker.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <param name="spread">
    /// The shares and replica counts of the collection that is being placed; null to ignore shares.
    /// </param>
    public CandidatePool(
        ImmutableArray<Worker> workers,
        Func<Worker, int> getReplicaCount,
        Func<Worker, ulong> getCapacity,
        int featureLevel,
        CollectionSpread? spread = null)
    {
        zonesByLocation = new(LocationComparer.ByZone(featureLevel));
        racksByLocation = new(LocationComparer.ByRack(featureLevel));
        candidates = new Candidate[workers.Length];
        for (var i = 0; i < workers.Length; i++)
        {
            var worker = workers[i];
            var sharesLocation = i > 0 && ReferenceEquals(worker.Location, workers[i - 1].Location);
            var rack = sharesLocation ? candidates[i - 1].Rack : GetOrAddRack(worker.Location);
            candidates[i] = new Candidate(worker, getReplicaCount(worker), getCapacity(worker), rack)
            {
                Excess = spread?.GetExcess(worker.Id),
                Host = HostName.IsFailureDomain(featureLevel) ? AddToHost(worker) : null,
            };
        }

        FillRacksAndZones();
        HasUniformCapacity = candidates.All(candidate => candidate.Capacity == candidates[0].Capacity);
        Array.Sort(candidates, (one, other) => one.Id.CompareTo(other.Id));
        index = new WorkerIndex(Array.ConvertAll(candidates, candidate => candidate.Worker));
    }

    /// <summary>The number of candidates.</summary>
    public int Count => candidates.Length;

    /// <summary>A candidate by id; null when the worker is not a candidate.</summary>
    public Candidate? Find(ulong id) => index.TryGetPosition(id, out var position) ? candidates[position] : null;

    /// <summary>A worker's position in <see cref="All"/>; -1 when the worker is not a candidate.</summary>
    public int IndexOf(ulong id) => index.IndexOf(id);

    /// <summary>All candidates, in order of their ids.</summary>
    public IReadOnlyList<Candidate> All => candidates;

    /// <summary>Whether all candidates have the same capacity.</summary>
    public bool HasUniformCapacity { get; }

    /// <summary>The least loaded candidate. The pool must not be empty.</summary>
    public Candidate LeastLoaded => zones.Min.LeastLoaded;

    /// <summary>
    /// Returns a candidate that represents the location of an existing replica, even if its worker is not eligible.
    /// </summary>
    /// <returns>Null if the worker's zone has no candidates, in which case the location does not matter.</returns>
    public Candidate? FindCandidateAtLocationOf(Worker worker)
    {
        if (Find(worker.Id) is { } candidate)
        {
            return candidate;
        }

        // The worker is not in the pool, so return a placeholder. Only the placeholder's host, rack and zone matter.
        var host = hostsByName.GetValueOrDefault(HostName.Of(worker));
        if (racksByLocation.TryGetValue(worker.Location, out var rack))
        {
            return new Candidate(worker, replicaCount: 0, capacity: 1, rack) { Host = host };
        }

        if (zonesByLocation.TryGetValue(worker.Location, out var zone))
        {
            return new Candidate(worker, replicaCount: 0, capacity: 1, new Rack(zone)) { Host = host };
        }

        return null;
    }

    /// <summary>Adds a replica to a candidate, and keeps the pool sorted.</summary>
    public void AddReplica(Candidate candidate) => UpdateAndReorder(candidate, static one => one.AddReplica());

    /// <summary>Counts a move, and keeps the pool sorted. Ignores a worker that is not a candidate.</summary>
    public void MoveReplica(ulong sourceId, ulong targetId)
    {
        if (Find(targetId) is { } target)
        {
            AddReplica(target);
        }

        if (Find(sourceId) is { } source)
        {
            UpdateAndReorder(source, static one => one.LowerLoad());
        }
    }

    /// <summary>
    /// Lists up to <see cref="MaxTiedCandidates"/> equally good choices for a new shard's next replica: the least
    /// loaded candidates in another zone, or else in another rack, or else on another host, or else anywhere.
    /// </summary>
    /// <param name="others">The candidates that were already chosen for the shard.</param>
    public IEnumerable<Candidate> FindTiesForNewShard(IReadOnlyList<Candidate> others)
    {
        foreach (var filter in ListFilters(others, Separation.Worker))
        {
            var search = new CandidateSearch(zones, others, filter);
            if (search.FindLeastLoaded(source: null, isAcceptable: static _ => true) is { } best)
            {
                return search.FindTies(best).Take(MaxTiedCandidates);
            }
        }

        return [];
    }

    /// <summary>
    /// Finds the target of a move: the least loaded acceptable candidate at the widest separation that has one.
    /// </summary>
    /// <param name="others">Candidates that represent the locations of the shard's other replicas.</param>
    /// <param name="minSeparation">The minimum separation between the new replica and the others.</param>
    /// <param name="source">
    /// The source of a balancing move. The move must improve the balance between it and the target. Pass null to skip
    /// the balance check.
    /// </param>
    /// <param name="isAcceptable">
    /// Whether a candidate is acceptable. Called in order of load until a candidate is accepted.
    /// </param>
    /// <returns>Null when no candidate fits.</returns>
    public Candidate? FindMoveTarget(
        IReadOnlyList<Candidate> others,
        Separation minSeparation,
        Candidate? source,
        Func<Candidate, bool> isAcceptable)
    {
        foreach (var filter in ListFilters(others, minSeparation))
        {
            var search = new CandidateSearch(zones, others, filter);
            if (search.FindLeastLoaded(source, isAcceptable) is { } best)
            {
                return best;
            }
        }

        return null;
    }

    /// <summary>Lists all candidates of a small pool, or a few lightly loaded ones from each zone of a large pool.</summary>
    /// <param name="others">Candidates that represent the locations of a shard's other replicas.</param>
    /// <param name="skipsTheirZones">Whether a large pool leaves out the zones of these replicas.</param>
    public IEnumerable<Candidate> Sample(IReadOnlyList<Candidate> others, bool skipsTheirZones)
    {
        if (Count <= MaxSampleSize)
        {
            return candidates;
        }

        var sampledZones = skipsTheirZones
            ? zones.Where(zone => CandidateSearch.IsFreeOfReplicas(zone, others))
            : zones;
        return sampledZones.SelectMany(SampleZone).Take(MaxSampleSize);
    }

    private IEnumerable<NeighbourFilter> ListFilters(IReadOnlyList<Candidate> others, Separation minSeparation)
    {
        var doHostsMatter = hostsByName.Count > 1 && others.Any(SharesHostWithCandidate);
        return doHostsMatter
            ? NeighbourFilter.ListWithHosts(others, minSeparation, hostsByName.Count)
            : NeighbourFilter.ListIgnoringHosts(minSeparation);
    }

    // A placeholder has a host only if a candidate is there.
    private bool SharesHostWithCandidate(Candidate replica) =>
        replica.Host is { } host && (host.CandidateCount > 1 || !index.Contains(replica.Id));

    private Host AddToHost(Worker worker)
    {
        var name = HostName.Of(worker);
        if (!hostsByName.TryGetValue(name, out var host))
        {
            host = new Host();
            hostsByName.Add(name, host);
        }

        host.CandidateCount++;
        return host;
    }

    private Rack GetOrAddRack(WorkerLocation location)
    {
        if (racksByLocation.TryGetValue(location, out var existingRack))
        {
            return existingRack;
        }

        if (!zonesByLocation.TryGetValue(location, out var zone))
        {
            zone = new Zone();
            zonesByLocation.Add(location, zone);
        }

        var rack = new Rack(zone);
        racksByLocation.Add(location, rack);
        return rack;
    }

    // A rack or zone is sorted by its least loaded candidate, so it must be filled before it is added to a list.
    private void FillRacksAndZones()
    {
        foreach (var candidatesInRack in candidates.GroupBy(candidate => candidate.Rack))
        {
            var rack = candidatesInRack.Key;
            rack.Candidates.AddRange(candidatesInRack);
            rack.Zone.CandidateCount += rack.Candidates.Count;
        }

        foreach (var racksInZone in racksByLocation.Values.GroupBy(rack => rack.Zone))
        {
            racksInZone.Key.Racks.AddRange(racksInZone);
        }

        zones.AddRange(zonesByLocation.Values);
    }

    // A sorted list does not notice that an element has changed. So the candidate, its rack and its zone are taken out
    // of their lists before the change, and put back afterwards.
    private void UpdateAndReorder(Candidate candidate, Action<Candidate> change)
    {
        var rack = candidate.Rack;
        var zone = rack.Zone;
        zones.Remove(zone);
        zone.Racks.Remove(rack);
        rack.Candidates.Remove(candidate);
        change(candidate);
        rack.Candidates.Add(candidate);
        zone.Racks.Add(rack);
        zones.Add(zone);
    }

    private static IEnumerable<Candidate> SampleZone(Zone zone) =>
        zone.Racks.SelectMany(rack => rack.Candidates).Take(MaxSampleSizePerZone);
}
