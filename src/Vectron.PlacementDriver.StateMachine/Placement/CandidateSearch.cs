namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Searches a <see cref="CandidatePool"/> for candidates that are far enough from a shard's other replicas.
/// </summary>
/// <param name="zones">
/// The pool's zones. Zones, their racks and the racks' candidates are all sorted with the least loaded candidate first,
/// so each loop stops at the first item that is too loaded.
/// </param>
/// <param name="others">Candidates that represent the locations of the shard's other replicas.</param>
/// <param name="filter">How many of these replicas must share a result's zone, rack and host.</param>
internal readonly struct CandidateSearch(
    SortedByLoad<Zone> zones, IReadOnlyList<Candidate> others, NeighbourFilter filter)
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

            if (!Matches(zone))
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

            if (!Matches(rack))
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

                if (Matches(candidate) && isAcceptable(candidate))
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

            if (!Matches(zone))
            {
                continue;
            }

            foreach (var rack in zone.Racks)
            {
                if (rack.LeastLoaded.CompareLoad(best) > 0)
                {
                    break;
                }

                if (!Matches(rack))
                {
                    continue;
                }

                foreach (var candidate in rack.Candidates)
                {
                    if (candidate.CompareLoad(best) > 0)
                    {
                        break;
                    }

                    if (candidate.CompareLoad(best) == 0 && Matches(candidate))
                    {
                        yield return candidate;
                    }
                }
            }
        }
    }

    /// <summary>Whether none of the replicas is in the zone.</summary>
    public static bool IsFreeOfReplicas(Zone zone, IReadOnlyList<Candidate> replicas) =>
        !replicas.Any(replica => replica.Rack.Zone == zone);

    private bool Matches(Zone zone) =>
        filter.InZone is not { } count || CountOthers(zone, static other => other.Rack.Zone) == count;

    private bool Matches(Rack rack) =>
        filter.InRack is not { } count || CountOthers(rack, static other => other.Rack) == count;

    private bool Matches(Candidate candidate)
    {
        if (filter.OnHost is { } count && CountOthers(candidate.Host!, static other => other.Host) != count)
        {
            return false;
        }

        return CountOthers(candidate, static other => other) == 0;
    }

    private int CountOthers(object domain, Func<Candidate, object?> getDomain)
    {
        var count = 0;
        for (var i = 0; i < others.Count; i++)
        {
            if (getDomain(others[i]) == domain)
            {
                count++;
            }
        }

        return count;
    }
}
