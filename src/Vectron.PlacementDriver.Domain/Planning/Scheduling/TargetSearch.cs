using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Finds target workers for the moves of one plan, and limits the cost of searching.</summary>
internal sealed class TargetSearch(MovePlanning planning)
{
    private readonly TargetSearchLimiter limiter = new(planning);

    /// <summary>Searches all workers, and returns the best worker that is acceptable; null if there is none.</summary>
    /// <param name="isAcceptableCounted">The caller's predicate, wrapped so that each call counts as work.</param>
    public delegate Candidate? FullSearch(Func<Candidate, bool> isAcceptableCounted);

    /// <summary>
    /// Finds the best worker for a replica; null if there is none. Two cheap checks come first, and the caller's full
    /// search runs only if both pass.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="kind">The kind of move.</param>
    /// <param name="sourceId">The worker whose replica leaves; 0 for none.</param>
    /// <param name="neighbourLimit">
    /// The search is skipped if no location has fewer neighbours than this; null for no limit. Neighbours are the
    /// shard's other replicas in the same zone or rack. The caller's predicate must apply the limit to each worker.
    /// </param>
    /// <param name="isAcceptable">Whether a worker is acceptable.</param>
    /// <param name="search">The full search.</param>
    public Candidate? Find(
        Shard shard,
        MoveKind kind,
        ulong sourceId,
        (int InZone, int InRack)? neighbourLimit,
        Func<Candidate, bool> isAcceptable,
        FullSearch search)
    {
        var eligibleWorkers = planning.Health.GetMatchingWorkers(shard).GetMoveTargets(kind);
        if (!eligibleWorkers.HasLocationBelowNeighbourLimit(planning.Snapshot, shard, sourceId, neighbourLimit))
        {
            return null;
        }

        if (!limiter.IsWorthSearching(shard, eligibleWorkers, isAcceptable))
        {
            return null;
        }

        return search(candidate => limiter.AskAndCountWork(candidate, isAcceptable));
    }

    /// <summary>
    /// Returns the locations of the shard's replicas, except the source replica. The pool takes a location in the form
    /// of a <see cref="Candidate"/>, of which only the rack and its zone count.
    /// </summary>
    public List<Candidate> GetOtherReplicaLocations(Shard shard, ulong sourceId)
    {
        var others = new List<Candidate>(shard.Replicas.Length);
        foreach (var id in shard.Replicas)
        {
            if (id == sourceId)
            {
                continue;
            }

            // A replica in a zone without candidates is left out, because no target can be its neighbour.
            if (planning.GetPool(shard).FindCandidateAtLocationOf(planning.Snapshot.Workers[id]) is { } other)
            {
                others.Add(other);
            }
        }

        return others;
    }

    /// <summary>Looks for an acceptable worker with a lower, and so better, rank than a given target.</summary>
    /// <returns>The worker with the lowest rank; the given target if none is better.</returns>
    public Candidate Improve<TRank>(
        Shard shard,
        ulong sourceId,
        Candidate target,
        Func<Candidate, TRank> getRank,
        Func<Candidate, bool> isAcceptable)
        where TRank : IComparable<TRank>
    {
        var others = GetOtherReplicaLocations(shard, sourceId);
        var best = target;
        var bestRank = getRank(target);

        // A large pool offers only a few workers from each zone. If the target has a zone to itself, the sample
        // can skip the zones of the other replicas.
        var hasOwnZone = others.TrueForAll(other => other.Rack.Zone != target.Rack.Zone);
        foreach (var candidate in planning.GetPool(shard).Sample(others, skipsTheirZones: hasOwnZone))
        {
            var rank = getRank(candidate);
            if (rank.CompareTo(bestRank) < 0 && isAcceptable(candidate))
            {
                (best, bestRank) = (candidate, rank);
            }
        }

        return best;
    }

    /// <summary>Finds the least loaded acceptable worker that spreads a shard at least as well as the donor does.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="donor">The worker whose replica leaves.</param>
    /// <param name="mustBeLighter">Whether the move must even out the loads of donor and target.</param>
    /// <param name="isAcceptable">Whether a worker is acceptable.</param>
    public Candidate? FindForBalancing(
        Shard shard, Candidate donor, bool mustBeLighter, Func<Candidate, bool> isAcceptable)
    {
        return Find(shard, MoveKind.Rebalance, donor.Id, neighbourLimit: null, isAcceptable, SearchPool);

        Candidate? SearchPool(Func<Candidate, bool> isAcceptableCounted)
        {
            var pool = planning.GetPool(shard);
            var others = GetOtherReplicaLocations(shard, donor.Id);

            // If the donor's zone has no candidates, the pool cannot tell how well the donor is separated. A target
            // with a zone to itself is then required, because it cannot make the spread worse.
            var donorRack = pool.FindCandidateAtLocationOf(donor.Worker)?.Rack;
            var minSeparation = donorRack is null ? Separation.Zone : GetSeparation(donorRack, others);
            var donorToCompareWith = mustBeLighter ? donor : null;
            return pool.FindMoveTarget(others, minSeparation, donorToCompareWith, isAcceptableCounted);
        }
    }

    // Returns the largest unit that a replica in this rack has to itself: its zone, its rack, or only its worker.
    private static Separation GetSeparation(Rack rack, List<Candidate> others)
    {
        if (others.Exists(other => other.Rack == rack))
        {
            return Separation.Worker;
        }

        return others.Exists(other => other.Rack.Zone == rack.Zone) ? Separation.Rack : Separation.Zone;
    }
}
