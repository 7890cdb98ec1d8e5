using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// All candidates by zone, rack and load. Each level is sorted by its best candidate, so the next choice is found
/// without looking at all candidates.
/// </summary>
internal sealed class CandidatePool
{
    // Enough to find a candidate that shares no shard with the chosen workers. A higher limit would make large clusters
    // slow.
    private const int MaxTied = 64;

    private readonly SortedSet<Zone> zones = new(LoadOrder.Instance);
    private readonly Candidate[] byId;
    private readonly SortedDictionary<WorkerLocation, Zone> zonesByLocation = new(LocationOrder.ByZone);
    private readonly SortedDictionary<WorkerLocation, Rack> racksByLocation = new(LocationOrder.ByRack);

    /// <summary>Builds the pool from workers.</summary>
    /// <param name="workers">The workers that may get replicas, in any order.</param>
    /// <param name="replicasOf">Returns how many replicas a worker will hold when all moves are done.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    public CandidatePool(ImmutableArray<Worker> workers, Func<Worker, int> replicasOf, int featureLevel)
    {
        var capacityOf = WorkerCapacity.MeasureFor(workers, featureLevel);
        byId = new Candidate[workers.Length];
        for (var i = 0; i < workers.Length; i++)
        {
            var location = workers[i].Location;
            if (!racksByLocation.TryGetValue(location, out var rack))
            {
                if (!zonesByLocation.TryGetValue(location, out var zone))
                {
                    zonesByLocation.Add(location, zone = new Zone());
                }

                racksByLocation.Add(location, rack = new Rack(zone));
            }

            byId[i] = new Candidate(workers[i], replicasOf(workers[i]), capacityOf(workers[i]), rack);
        }

        foreach (var inRack in byId.GroupBy(candidate => candidate.Rack))
        {
            inRack.Key.Fill(inRack);
            inRack.Key.Zone.Size += inRack.Key.Candidates.Count;
        }

        foreach (var rack in racksByLocation.Values)
        {
            rack.Zone.Racks.Add(rack);
        }

        zones.UnionWith(zonesByLocation.Values);
        IsUniform = byId.All(candidate => candidate.Capacity == byId[0].Capacity);
        Array.Sort(byId, (one, other) => one.Id.CompareTo(other.Id));
    }

    /// <summary>The number of candidates.</summary>
    public int Count => byId.Length;

    /// <summary>A candidate by id; null when the worker is not a candidate.</summary>
    public Candidate? Find(ulong id) => byId.AsSpan().BinarySearch(new CandidateById(id)) is >= 0 and var position ? byId[position] : null;

    /// <summary>All candidates, in order of their ids.</summary>
    public IReadOnlyList<Candidate> All => byId;

    /// <summary>Whether all candidates have the same capacity.</summary>
    public bool IsUniform { get; }

    /// <summary>The candidate with the least load for its capacity. The pool must not be empty.</summary>
    public Candidate LeastLoaded => zones.Min!.First;

    /// <summary>
    /// Returns a candidate that represents the location of an existing replica, even if its worker is not eligible.
    /// </summary>
    /// <returns>Null if the worker's zone has no candidates, in which case the location does not matter.</returns>
    public Candidate? FindCandidateAtLocationOf(Worker worker) => Find(worker.Id) is { } candidate ? candidate
        : racksByLocation.TryGetValue(worker.Location, out var rack) ? new Candidate(worker, 0, 1, rack)
        : zonesByLocation.TryGetValue(worker.Location, out var zone) ? new Candidate(worker, 0, 1, new Rack(zone))
        : null;

    /// <summary>Adds a replica to a candidate and re-sorts it.</summary>
    public void AddReplica(Candidate candidate) => Change(candidate, static one => one.AddReplica());

    /// <summary>Removes a replica from a candidate and re-sorts it.</summary>
    public void RemoveReplica(Candidate candidate) => Change(candidate, static one => one.RemoveReplica());

    private void Change(Candidate candidate, Action<Candidate> change)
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

    /// <summary>
    /// Returns the equally good candidates for a shard's next replica, at most <see cref="MaxTied"/>. Zones without a
    /// replica of the shard come first, then racks without a replica. Within such a zone or rack, the least loaded
    /// workers win.
    /// </summary>
    public IEnumerable<Candidate> FindBestCandidates(IReadOnlyList<Candidate> chosen)
    {
        foreach (var separation in (ReadOnlySpan<Separation>)[Separation.Zone, Separation.Rack, Separation.Worker])
        {
            if (FindBestAt(chosen, separation, donor: null, static _ => true) is { } best)
            {
                return FindTies(best, chosen, separation).Take(MaxTied);
            }
        }

        return [];
    }

    /// <summary>Finds the best candidate for one more replica of a shard.</summary>
    /// <param name="others">Candidates that represent the locations of the shard's other replicas.</param>
    /// <param name="minSeparation">The minimum separation between the new replica and the others.</param>
    /// <param name="donor">
    /// The candidate that the replica moves away from. The move must improve the balance between donor and target. Null
    /// to skip that check.
    /// </param>
    /// <param name="accepts">
    /// Whether a candidate is acceptable. Called in order of load until a candidate is accepted.
    /// </param>
    /// <returns>Null when no candidate fits.</returns>
    public Candidate? FindBest(
        IReadOnlyList<Candidate> others, Separation minSeparation, Candidate? donor, Func<Candidate, bool> accepts)
    {
        for (var separation = Separation.Zone; separation <= minSeparation; separation++)
        {
            if (FindBestAt(others, separation, donor, accepts) is { } best)
            {
                return best;
            }
        }

        return null;
    }

    // Zones and racks are sorted by their best candidates, so the search can stop at the first zone or rack that is
    // worse than the current best.
    private Candidate? FindBestAt(
        IReadOnlyList<Candidate> chosen, Separation separation, Candidate? donor, Func<Candidate, bool> accepts)
    {
        Candidate? best = null;
        foreach (var zone in zones)
        {
            if (best is not null && LoadOrder.Instance.Compare(best, zone.First) < 0)
            {
                break;
            }

            if (separation != Separation.Zone || IsFree(zone, chosen))
            {
                best = FindBestInZone(zone, chosen, separation, donor, accepts) is { } found
                    && (best is null || LoadOrder.Instance.Compare(found, best) < 0) ? found : best;
            }
        }

        return best;
    }

    private static Candidate? FindBestInZone(
        Zone zone, IReadOnlyList<Candidate> chosen, Separation separation, Candidate? donor, Func<Candidate, bool> accepts)
    {
        Candidate? best = null;
        foreach (var rack in zone.Racks)
        {
            if (best is not null && LoadOrder.Instance.Compare(best, rack.First) < 0)
            {
                break;
            }

            if (separation == Separation.Rack && !IsFree(rack, chosen))
            {
                continue;
            }

            foreach (var candidate in rack.Candidates)
            {
                if ((best is not null && LoadOrder.Instance.Compare(best, candidate) < 0)
                    || (donor is not null && !donor.CanOffloadTo(candidate)))
                {
                    break;
                }

                if (!chosen.Contains(candidate) && accepts(candidate))
                {
                    best = candidate;
                    break;
                }
            }
        }

        return best;
    }

    private IEnumerable<Candidate> FindTies(Candidate best, IReadOnlyList<Candidate> chosen, Separation separation)
    {
        foreach (var zone in zones)
        {
            if (separation == Separation.Zone && zone.First.CompareLoad(best) > 0)
            {
                yield break;
            }

            if (separation == Separation.Zone && !IsFree(zone, chosen))
            {
                continue;
            }

            foreach (var rack in zone.Racks)
            {
                if (separation != Separation.Worker && rack.First.CompareLoad(best) > 0)
                {
                    break;
                }

                if (separation == Separation.Rack && !IsFree(rack, chosen))
                {
                    continue;
                }

                foreach (var candidate in rack.Candidates)
                {
                    if (candidate.CompareLoad(best) > 0)
                    {
                        break;
                    }

                    if (candidate.CompareLoad(best) == 0 && !chosen.Contains(candidate))
                    {
                        yield return candidate;
                    }
                }
            }
        }
    }

    private static bool IsFree(Zone zone, IReadOnlyList<Candidate> chosen) =>
        !chosen.Any(candidate => candidate.Rack.Zone == zone);

    private static bool IsFree(Rack rack, IReadOnlyList<Candidate> chosen) =>
        !chosen.Any(candidate => candidate.Rack == rack);

    private readonly struct CandidateById(ulong id) : IComparable<Candidate>
    {
        public int CompareTo(Candidate? other) => id.CompareTo(other!.Id);
    }
}
