namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Searches a <see cref="CandidatePool"/> for candidates that are far enough from a shard's other replicas.
/// </summary>
/// <param name="zones">
/// The pool's zones. Zones, their racks and the racks' candidates are all sorted with the least loaded candidate first,
/// so each loop stops at the first item that is too loaded.
/// </param>
/// <param name="others">Candidates that represent the locations of the shard's other replicas.</param>
/// <param name="separation">Whether a result must be in another zone, in another rack, or just another worker.</param>
internal readonly struct CandidateSearch(SortedSet<Zone> zones, IReadOnlyList<Candidate> others, Separation separation)
{
    /// <summary>Finds the least loaded acceptable candidate; null if there is none.</summary>
    /// <param name="source">
    /// If given, moving a replica from the source to the result must improve their balance.
    /// </param>
    /// <param name="isAcceptable">Whether a candidate may get the replica.</param>
    public Candidate? FindLeastLoaded(Candidate? source, Func<Candidate, bool> isAcceptable)
    {
        Candidate? best = null;
        foreach (var zone in zones)
        {
            if (best is not null && IsBetter(best, than: zone.LeastLoaded))
            {
                break;
            }

            if (IsTooClose(zone))
            {
                continue;
            }

            if (FindLeastLoadedInZone(zone, source, isAcceptable) is not { } found)
            {
                continue;
            }

            if (best is null || IsBetter(found, than: best))
            {
                best = found;
            }
        }

        return best;
    }

    private Candidate? FindLeastLoadedInZone(Zone zone, Candidate? source, Func<Candidate, bool> isAcceptable)
    {
        Candidate? best = null;
        foreach (var rack in zone.Racks)
        {
            if (best is not null && IsBetter(best, than: rack.LeastLoaded))
            {
                break;
            }

            if (IsTooClose(rack))
            {
                continue;
            }

            foreach (var candidate in rack.Candidates)
            {
                if (best is not null && IsBetter(best, than: candidate))
                {
                    break;
                }

                if (source is not null && !source.CanOffloadTo(candidate))
                {
                    break;
                }

                if (!others.Contains(candidate) && isAcceptable(candidate))
                {
                    best = candidate;
                    break;
                }
            }
        }

        return best;
    }

    // The lower load is better. At equal loads, the lower id is better.
    private static bool IsBetter(Candidate candidate, Candidate than) =>
        LoadComparer.Instance.Compare(candidate, than) < 0;

    /// <summary>Lists the candidates that are exactly as loaded as <paramref name="best"/>.</summary>
    public IEnumerable<Candidate> FindTies(Candidate best)
    {
        foreach (var zone in zones)
        {
            if (zone.LeastLoaded.CompareLoad(best) > 0)
            {
                yield break;
            }

            if (IsTooClose(zone))
            {
                continue;
            }

            foreach (var rack in zone.Racks)
            {
                if (rack.LeastLoaded.CompareLoad(best) > 0)
                {
                    break;
                }

                if (IsTooClose(rack))
                {
                    continue;
                }

                foreach (var candidate in rack.Candidates)
                {
                    if (candidate.CompareLoad(best) > 0)
                    {
                        break;
                    }

                    if (candidate.CompareLoad(best) == 0 && !others.Contains(candidate))
                    {
                        yield return candidate;
                    }
                }
            }
        }
    }

    private bool IsTooClose(Zone zone) => separation == Separation.Zone && !IsFreeOfReplicas(zone, others);

    private bool IsTooClose(Rack rack) => separation == Separation.Rack && !IsFreeOfReplicas(rack, others);

    /// <summary>Whether none of the replicas is in the zone.</summary>
    public static bool IsFreeOfReplicas(Zone zone, IReadOnlyList<Candidate> replicas) =>
        !replicas.Any(replica => replica.Rack.Zone == zone);

    private static bool IsFreeOfReplicas(Rack rack, IReadOnlyList<Candidate> replicas) =>
        !replicas.Any(replica => replica.Rack == rack);
}
