using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Searches a shard's <see cref="CandidatePool"/> for the target of a move. All searches of one plan share a limit on
/// their cost.
/// </summary>
internal sealed class TargetSearch(MovePlanning planning)
{
    private readonly TargetSearchLimiter limiter = new(planning);

    /// <summary>
    /// Finds the acceptable worker that is farthest from the shard's other replicas, and among those the least loaded;
    /// null if there is none.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="kind">The kind of move.</param>
    /// <param name="sourceId">The worker whose replica leaves; 0 for none.</param>
    /// <param name="neighbourLimit">
    /// The limit that <paramref name="isAcceptable"/> applies, if any. Here it only serves to skip a hopeless search.
    /// </param>
    /// <param name="minSeparation">How far the worker must at least be from the other replicas.</param>
    /// <param name="isAcceptable">Whether a worker is acceptable.</param>
    public Candidate? Find(
        Shard shard,
        MoveKind kind,
        ulong sourceId,
        Neighbours? neighbourLimit,
        Separation minSeparation,
        Func<Candidate, bool> isAcceptable)
    {
        if (!IsWorthSearching(shard, kind, sourceId, neighbourLimit, isAcceptable))
        {
            return null;
        }

        var pool = planning.GetPool(shard);
        var others = GetOtherReplicaLocations(shard, sourceId);
        return pool.FindMoveTarget(others, minSeparation, source: null, WithWorkCounted(isAcceptable));
    }

    /// <summary>Like <see cref="Find"/>, but the target must be as far from the other replicas as the source.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="source">The worker whose replica leaves.</param>
    /// <param name="mustBeLighter">Whether the move must even out the loads of source and target.</param>
    /// <param name="isAcceptable">Whether a worker is acceptable.</param>
    public Candidate? FindForBalancing(
        Shard shard, Candidate source, bool mustBeLighter, Func<Candidate, bool> isAcceptable)
    {
        if (!IsWorthSearching(shard, MoveKind.Rebalance, source.Id, neighbourLimit: null, isAcceptable))
        {
            return null;
        }

        var pool = planning.GetPool(shard);
        var others = GetOtherReplicaLocations(shard, source.Id);

        // If the source's zone has no candidates, the pool cannot tell how well the source is separated. A target
        // with a zone to itself is then required, because it cannot be worse.
        var atSource = pool.FindCandidateAtLocationOf(source.Worker);
        var minSeparation = atSource is null ? Separation.Zone : GetSeparation(atSource, others);
        return mustBeLighter
            ? pool.FindMoveTarget(others, minSeparation, source, WithWorkCounted(isAcceptable))
            : pool.FindMoveTarget(others, minSeparation, source: null, WithWorkCounted(isAcceptable));
    }

    /// <summary>Finds the acceptable worker with the lowest rank. The target so far stays if none is lower.</summary>
    public Candidate FindBestRanked<TRank>(
        Shard shard,
        ulong sourceId,
        Candidate targetSoFar,
        Func<Candidate, TRank> getRank,
        Func<Candidate, bool> isAcceptable)
        where TRank : IComparable<TRank>
    {
        var others = GetOtherReplicaLocations(shard, sourceId);
        var best = targetSoFar;
        var bestRank = getRank(targetSoFar);

        // A large pool offers only a few workers from each zone. If the target has a zone to itself, the sample
        // can skip the zones of the other replicas.
        var hasOwnZone = others.TrueForAll(other => other.Rack.Zone != targetSoFar.Rack.Zone);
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

    private bool IsWorthSearching(
        Shard shard,
        MoveKind kind,
        ulong sourceId,
        Neighbours? neighbourLimit,
        Func<Candidate, bool> isAcceptable)
    {
        var eligibleWorkers = planning.Health.GetMatchingWorkers(shard).GetMoveTargets(kind);
        return eligibleWorkers.HasLocationBelowNeighbourLimit(planning.Snapshot, shard, sourceId, neighbourLimit)
            && limiter.IsWorthSearching(shard, eligibleWorkers, isAcceptable);
    }

    // Returns a Candidate for each replica except the source. The pool keeps the target away from them.
    private List<Candidate> GetOtherReplicaLocations(Shard shard, ulong sourceId)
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

    private Func<Candidate, bool> WithWorkCounted(Func<Candidate, bool> isAcceptable) =>
        candidate => limiter.AskAndCountWork(candidate, isAcceptable);

    // Returns the largest unit that a replica has to itself: its zone, its rack, its host, or only its worker.
    private static Separation GetSeparation(Candidate replica, List<Candidate> others)
    {
        var rack = replica.Rack;
        if (others.Exists(other => other.Rack == rack))
        {
            return others.Exists(other => other.Host == replica.Host) ? Separation.Worker : Separation.Host;
        }

        return others.Exists(other => other.Rack.Zone == rack.Zone) ? Separation.Rack : Separation.Zone;
    }
}
