using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds target workers for the moves of one plan, and limits the cost of searching. A search that finds no target runs
/// the deciders on every worker. In a large cluster, the searches for thousands of shards can fail for the same reason.
/// </summary>
/// <remarks>
/// After many rejections, a search first tries a small sample of the workers, and gives up if the deciders reject all
/// of them. The sample changes with the clock, so if this plan misses a target, a later plan will find it.
/// </remarks>
internal sealed class TargetSearch(MovePlanning planning)
{
    private const int RejectionsBeforeSampling = 30_000;
    private const int SampleSize = 4;

    // The workers that full searches have rejected during this plan. The count stops once sampling begins.
    private int rejectionCount;

    /// <summary>Searches all workers, and returns the best worker that is acceptable; null if there is none.</summary>
    public delegate Candidate? FullSearch(Func<Candidate, bool> isAcceptable);

    private bool IsSampling => rejectionCount >= RejectionsBeforeSampling;

    /// <summary>
    /// Finds the best worker for a replica; null if there is none. Two cheap checks come first, and the caller's full
    /// search runs only if both pass.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="kind">The kind of move.</param>
    /// <param name="sourceId">The worker whose replica leaves; 0 for none.</param>
    /// <param name="neighbourLimit">
    /// The target must have fewer neighbours than this; null for no limit. Neighbours are the shard's other replicas in
    /// the same zone or rack. The zone counts are compared first, and the rack counts break a tie.
    /// </param>
    /// <param name="isAcceptable">Whether a worker is acceptable.</param>
    /// <param name="search">
    /// The full search. It is given <paramref name="isAcceptable"/>, wrapped so that the calls are counted.
    /// </param>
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

        if (IsSampling && !AcceptsAnySampledWorker(shard, eligibleWorkers, isAcceptable))
        {
            return null;
        }

        return search(CheckAndCount);

        bool CheckAndCount(Candidate candidate)
        {
            planning.Budget.CountStep();
            var isAccepted = isAcceptable(candidate);
            if (!isAccepted && !IsSampling)
            {
                rejectionCount++;
            }

            return isAccepted;
        }
    }

    /// <summary>Looks for an acceptable worker with a lower rank than a given target. A large cluster is only sampled.</summary>
    /// <returns>The worker with the lowest rank; the given target if none is better.</returns>
    public Candidate Improve<TRank>(Shard shard, ulong sourceId, Candidate target, Func<Candidate, TRank> getRank, Func<Candidate, bool> isAcceptable)
        where TRank : IComparable<TRank>
    {
        var others = GetOtherReplicaLocations(shard, sourceId);
        var best = target;
        var bestRank = getRank(target);

        // If the target is alone in its zone, the zones of the other replicas need not be sampled.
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
    /// <param name="canReceive">Whether a worker is acceptable.</param>
    public Candidate? FindForBalancing(
        Shard shard, Candidate donor, bool mustBeLighter, Func<Candidate, bool> canReceive)
    {
        return Find(shard, MoveKind.Rebalance, donor.Id, neighbourLimit: null, canReceive, SearchPool);

        Candidate? SearchPool(Func<Candidate, bool> countedCanReceive)
        {
            var pool = planning.GetPool(shard);
            var others = GetOtherReplicaLocations(shard, donor.Id);
            var minSeparation = GetSeparation(pool.FindCandidateAtLocationOf(donor.Worker), others);
            var donorToCompareWith = mustBeLighter ? donor : null;
            return pool.FindBest(others, minSeparation, donorToCompareWith, countedCanReceive);
        }
    }

    /// <summary>
    /// Returns the locations of the shard's replicas, except the source replica. Each location is represented by a
    /// <see cref="Candidate"/>.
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

    // Returns the widest location that the replica shares with no other replica: its zone, its rack, or only its
    // worker.
    private static Separation GetSeparation(Candidate? replica, List<Candidate> others)
    {
        if (replica is null)
        {
            // The replica's zone has no candidates, so none of the others is listed in that zone.
            return Separation.Zone;
        }

        var rack = replica.Rack;
        if (others.Exists(other => other.Rack == rack))
        {
            return Separation.Worker;
        }

        return others.Exists(other => other.Rack.Zone == rack.Zone) ? Separation.Rack : Separation.Zone;
    }

    private bool AcceptsAnySampledWorker(Shard shard, Topology eligibleWorkers, Func<Candidate, bool> isAcceptable)
    {
        var clockSeconds = (ulong)(planning.Snapshot.ClockUnixMs / 1000);
        var sampleStart = (shard.Id + clockSeconds) * SampleSize;
        for (var i = 0u; i < Math.Min(SampleSize, eligibleWorkers.Count); i++)
        {
            planning.Budget.CountStep();
            var position = (int)((sampleStart + i) % (ulong)eligibleWorkers.Count);
            var candidate = planning.GetPool(shard).Find(eligibleWorkers.Workers[position].Id)!;
            if (isAcceptable(candidate))
            {
                return true;
            }
        }

        return false;
    }
}
