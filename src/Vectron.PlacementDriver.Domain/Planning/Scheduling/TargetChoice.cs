using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Chooses the target of one move that fixes a violation. A target's neighbours are the shard's other replicas in the
/// same zone or rack, so fewer neighbours mean a better spread.
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="shard">The shard.</param>
/// <param name="kind">The kind of move.</param>
/// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
/// <param name="neighbourLimit">The target must have fewer neighbours than this; null for no limit.</param>
internal sealed class TargetChoice(MovePlanning planning, Shard shard, MoveKind kind, ulong sourceId, (int InZone, int InRack)? neighbourLimit)
{
    private readonly PlacementSnapshot snapshot = planning.Snapshot;

    // Whether the worker of a remaining replica has just changed its location or size.
    private readonly bool hasChangedReplica =
        shard.Replicas.Any(id => id != sourceId && planning.Snapshot.FindWorker(id) is { } worker && WorkerChange.HoldsMoves(planning.Snapshot, worker));

    /// <summary>Whether a limit on concurrent moves is the reason why no target was chosen.</summary>
    public bool IsThrottled { get; private set; }

    /// <summary>
    /// A worker that could be the target if it had not just changed its location or size; 0 for none. See
    /// <see cref="WorkerChange"/>.
    /// </summary>
    public ulong HeldWorkerId { get; private set; }

    /// <summary>Returns the target; null if the move must wait.</summary>
    public Candidate? Choose() => snapshot.FeatureLevel >= FeatureLevels.RepairsFirst ? ChooseBySpread() : ChooseFirstFree();

    // Chooses the target with the fewest neighbours. Ties go to a reliable worker (see ShouldAvoid), then to a worker
    // that is free to start a move, then to the worker furthest below its share of the collection, and then to the
    // worker with the fewest replicas for its capacity.
    private Candidate? ChooseBySpread()
    {
        if (FindBestSpread() is not { } target)
        {
            return null;
        }

        var neighbours = CountNeighbours(target);
        if (ShouldAvoid(target))
        {
            target = Find(IsReliableAndAsGood, neighbours) ?? target;
        }

        var isAvoided = ShouldAvoid(target);
        var free = Evaluate(target) == Verdict.Yes ? target : Find(IsFreeAndAsGood, neighbours);
        if (free is null)
        {
            // All targets with the best spread are busy, so the move normally waits. But a shard that lacks a replica
            // does not wait for a slow worker, because a missing replica is worse than a crowded zone.
            IsThrottled = true;
            var isReplicaMissing = kind is MoveKind.Repair or MoveKind.FillUp;
            var cannotWait = isReplicaMissing && planning.Context.InFlight.IsSlowTarget(target.Id);
            return cannotWait ? Find(other => !ShouldAvoid(other) && Evaluate(other) == Verdict.Yes) : null;
        }

        if (!planning.SpreadsCollections)
        {
            return free;
        }

        var spread = planning.Health.GetSpread(shard.Collection);

        // With equal capacities, a reliable worker that holds nothing of the collection needs no further search.
        var isBest = !isAvoided && spread.GetCount(free.Id) == 0 && planning.GetPool(shard).HasUniformCapacity;
        return isBest ? free : planning.Targets.Improve(shard, sourceId, free, GetRank, IsFreeAndAsGood);

        (int Excess, UInt128 Load) GetRank(Candidate other) => (spread.GetExcess(other.Id), other.RelativeLoad);

        bool IsSpreadAsWell(Candidate other) => CountNeighbours(other).CompareTo(neighbours) <= 0;

        bool IsAsReliable(Candidate other) => isAvoided || !ShouldAvoid(other);

        bool IsReliableAndAsGood(Candidate other) =>
            !ShouldAvoid(other) && IsSpreadAsWell(other) && Evaluate(other) != Verdict.No;

        bool IsFreeAndAsGood(Candidate other) =>
            !planning.IsMoveThrottled(shard, kind, sourceId, other.Worker)
            && IsAsReliable(other)
            && IsSpreadAsWell(other)
            && Evaluate(other) == Verdict.Yes;
    }

    private Candidate? FindBestSpread()
    {
        var target = Find(candidate => Evaluate(candidate) != Verdict.No);
        while (target is not null && FindHiddenBetterTarget(target) is { } better)
        {
            target = better;
        }

        return target;
    }

    // The pool is sorted by the locations that workers report, but a worker that has just changed its location still
    // counts at its former location. In that case, the pool's first choice may not have the fewest neighbours.
    private Candidate? FindHiddenBetterTarget(Candidate target)
    {
        var isChangeHeld = hasChangedReplica || WorkerChange.HoldsMoves(snapshot, target.Worker);
        if (!isChangeHeld)
        {
            return null;
        }

        var neighbours = CountNeighbours(target);
        if (neighbours is (InZone: 0, InRack: 0))
        {
            return null;
        }

        return Find(other => CountNeighbours(other).CompareTo(neighbours) < 0 && Evaluate(other) != Verdict.No);
    }

    // The choice below FeatureLevels.RepairsFirst: the first worker that is free to start a move.
    private Candidate? ChooseFirstFree()
    {
        var target = Find(IsFree);
        if (target is null || !ShouldAvoid(target))
        {
            return target;
        }

        var neighbours = CountNeighbours(target);

        // Look for a reliable alternative. IsFree sets IsThrottled if an alternative is busy, and the move then waits.
        IsThrottled = false;
        if (Find(IsAlternative) is { } alternative)
        {
            return alternative;
        }

        return IsThrottled ? null : target;

        bool IsAlternative(Candidate other) =>
            !ShouldAvoid(other) && CountNeighbours(other).CompareTo(neighbours) <= 0 && IsFree(other);

        bool IsFree(Candidate candidate)
        {
            var verdict = Evaluate(candidate);
            IsThrottled |= verdict == Verdict.Throttle;
            return verdict == Verdict.Yes;
        }
    }

    // A worker that failed to start one shard or is slow with it will probably do the same again.
    private bool ShouldAvoid(Candidate candidate) => FailedStartDecider.ShouldAvoid(snapshot, candidate.Worker)
        || planning.Context.InFlight.IsSlowTarget(candidate.Id)
        || WorkerChange.HoldsMoves(snapshot, candidate.Worker);

    // A location that has only just changed may be wrong, so the former one counts.
    private (int InZone, int InRack) CountNeighbours(Candidate candidate) =>
        Topology.CountNeighbours(snapshot, shard, WorkerChange.GetSettledLocation(snapshot, candidate.Worker), sourceId, usesSettledLocations: hasChangedReplica);

    private Verdict Evaluate(Candidate candidate)
    {
        var verdict = Topology.IsBelowNeighbourLimit(snapshot, shard, candidate.Worker.Location, sourceId, neighbourLimit)
            ? planning.Evaluate(candidate.Worker, shard, kind, sourceId)
            : Verdict.No;
        var canWait = kind is MoveKind.Rule or MoveKind.Rebalance;
        if (verdict != Verdict.No && canWait && WorkerChange.HoldsMoves(snapshot, candidate.Worker))
        {
            HeldWorkerId = candidate.Id;
            return Verdict.No;
        }

        return verdict;
    }

    // Returns the best worker that canReceive accepts. neighboursToMatch only narrows the search, so canReceive must
    // compare the neighbours itself.
    private Candidate? Find(Func<Candidate, bool> canReceive, (int InZone, int InRack)? neighboursToMatch = null)
    {
        // Search only zones without another replica in two cases. The limit (1, 0) is exclusive, so it allows no
        // neighbour in the zone. To match (0, 0), a target must have no neighbours either.
        var needsOwnZone = neighbourLimit is (InZone: 1, InRack: 0);
        var competesWithOwnZone = neighboursToMatch is (InZone: 0, InRack: 0) && !hasChangedReplica;
        var minSeparation = needsOwnZone || competesWithOwnZone ? Separation.Zone : Separation.Worker;
        return planning.Targets.Find(
            shard,
            kind,
            sourceId,
            neighbourLimit,
            canReceive,
            search: isAcceptable => planning.GetPool(shard).FindBest(
                planning.Targets.GetOtherReplicaLocations(shard, sourceId), minSeparation, donor: null, isAcceptable));
    }
}
