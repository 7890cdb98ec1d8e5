using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Chooses the target of one move that fixes a violation. In order of importance, the target should:
/// <list type="number">
/// <item>have the fewest <em>neighbours</em>, which are the shard's other replicas in its zone or rack. The zone counts
/// first, so (InZone: 1, InRack: 1) is fewer than (InZone: 2, InRack: 0);</item>
/// <item>be <em>reliable</em>: it has no recent failed start, no stalled move waits for it, and it has not just
/// changed its location or size;</item>
/// <item>be <em>free</em> to start a move. If it has reached a limit on concurrent moves, it is <em>busy</em>;</item>
/// <item>be furthest below its share of the collection.</item>
/// </list>
/// </summary>
/// <remarks>
/// A change of a worker's location or size may be a mistake (see <see cref="WorkerChange"/>). So for a while, the
/// worker still counts at its former location, and gets no move that can wait.
/// </remarks>
/// <param name="planning">The plan.</param>
/// <param name="shard">The shard.</param>
/// <param name="kind">The kind of move.</param>
/// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
/// <param name="neighbourLimit">The target must have fewer neighbours than this; null for no limit.</param>
internal sealed class TargetChoice(
    MovePlanning planning, Shard shard, MoveKind kind, ulong sourceId, (int InZone, int InRack)? neighbourLimit)
{
    private readonly PlacementSnapshot snapshot = planning.Snapshot;

    // Whether the worker of a remaining replica has just changed its location or size.
    private readonly bool hasChangedReplica =
        shard.Replicas.Any(id => id != sourceId && HasJustChanged(planning.Snapshot, id));

    /// <summary>Whether a limit on concurrent moves is the reason why no target was chosen.</summary>
    public bool IsThrottled { get; private set; }

    /// <summary>
    /// A worker that could be the target if it had not just changed its location or size; null for none. See
    /// <see cref="WorkerChange"/>. <see cref="Evaluate"/> sets this when it rejects such a worker.
    /// </summary>
    public ulong? ChangedWorkerId { get; private set; }

    /// <summary>Returns the target; null if the move must wait.</summary>
    public Candidate? Choose() =>
        snapshot.FeatureLevel >= FeatureLevels.RepairsFirst ? ChooseBySpread() : ChooseFirstFree();

    private static bool HasJustChanged(PlacementSnapshot state, ulong workerId) =>
        state.FindWorker(workerId) is { } worker && WorkerChange.HoldsMoves(state, worker);

    // Chooses a target with the fewest neighbours. Three steps decide among the workers with equally few.
    private Candidate? ChooseBySpread()
    {
        if (FindBestSpread() is not { } target)
        {
            return null;
        }

        // First, prefer a reliable worker.
        var neighbours = CountNeighbours(target);
        if (!IsReliable(target))
        {
            target = FindReliable(neighbours) ?? target;
        }

        // Second, find a free worker. Only a reliable worker may take the place of a reliable target.
        var needsReliable = IsReliable(target);
        bool IsAcceptable(Candidate other) => IsFreeAndAsGood(other, neighbours, needsReliable);

        var isTargetFree = Evaluate(target) == Verdict.Yes;
        var free = isTargetFree ? target : Find(IsAcceptable, neighbours);
        if (free is null)
        {
            IsThrottled = true;
            return FindWorseSpreadIfUrgent(busyTarget: target);
        }

        // Third, prefer the worker furthest below its share, and then the one with the fewest replicas for its size.
        return planning.SpreadsCollections ? PreferLowestExcess(free, needsReliable, IsAcceptable) : free;
    }

    private Candidate? FindBestSpread()
    {
        var target = Find(candidate => Evaluate(candidate) != Verdict.No);
        if (target is null)
        {
            return null;
        }

        while (FindBetterSpreadAfterChange(target) is { } better)
        {
            target = better;
        }

        return target;
    }

    // Find ranks workers by their reported locations, but a worker that has just changed counts at its former location.
    // So after a change, the first choice of Find may not have the fewest neighbours.
    private Candidate? FindBetterSpreadAfterChange(Candidate target)
    {
        var hasRecentChange = hasChangedReplica || WorkerChange.HoldsMoves(snapshot, target.Worker);
        if (!hasRecentChange)
        {
            return null;
        }

        var neighbours = CountNeighbours(target);
        if (neighbours is (InZone: 0, InRack: 0))
        {
            return null;
        }

        return Find(other => HasFewerNeighbours(other, neighbours) && Evaluate(other) != Verdict.No);
    }

    private Candidate? FindReliable((int InZone, int InRack) neighbours)
    {
        bool CanReceive(Candidate other) => IsReliableAndAsGood(other, neighbours) && Evaluate(other) != Verdict.No;

        return Find(CanReceive, neighbours);
    }

    private bool IsFreeAndAsGood(Candidate candidate, (int InZone, int InRack) neighbours, bool needsReliable)
    {
        if (planning.IsMoveThrottled(shard, kind, sourceId, candidate.Worker))
        {
            return false;
        }

        if (needsReliable && !IsReliable(candidate))
        {
            return false;
        }

        return HasAtMostNeighbours(candidate, neighbours) && Evaluate(candidate) == Verdict.Yes;
    }

    // If all targets with the best spread are busy, the move normally waits. But a shard that lacks a replica does not
    // wait for a slow worker, because a missing replica is worse than a crowded zone.
    private Candidate? FindWorseSpreadIfUrgent(Candidate busyTarget)
    {
        var isReplicaMissing = kind is MoveKind.Repair or MoveKind.FillUp;
        if (isReplicaMissing && planning.Context.InFlight.IsSlowTarget(busyTarget.Id))
        {
            return Find(other => IsReliable(other) && Evaluate(other) == Verdict.Yes);
        }

        return null;
    }

    private Candidate PreferLowestExcess(Candidate target, bool isReliable, Func<Candidate, bool> isAcceptable)
    {
        // With equal capacities, a reliable worker that holds nothing of the collection needs no further search.
        var spread = planning.Health.GetSpread(shard.Collection);
        if (isReliable && spread.GetCount(target.Id) == 0 && planning.GetPool(shard).HasUniformCapacity)
        {
            return target;
        }

        (int Excess, UInt128 Load) GetRank(Candidate other) => (spread.GetExcess(other.Id), other.RelativeLoad);

        return planning.Targets.Improve(shard, sourceId, target, GetRank, isAcceptable);
    }

    // The choice below FeatureLevels.RepairsFirst: the first worker that is free to start a move.
    private Candidate? ChooseFirstFree()
    {
        var target = FindFreeAndUpdateThrottled(filter: _ => true);
        if (target is null || IsReliable(target))
        {
            return target;
        }

        var neighbours = CountNeighbours(target);
        var reliable = FindFreeAndUpdateThrottled(other => IsReliableAndAsGood(other, neighbours));
        if (reliable is not null)
        {
            return reliable;
        }

        // If a reliable worker is only busy, the move waits for that worker.
        return IsThrottled ? null : target;
    }

    private Candidate? FindFreeAndUpdateThrottled(Func<Candidate, bool> filter)
    {
        IsThrottled = false;
        return Find(candidate =>
        {
            if (!filter(candidate))
            {
                return false;
            }

            var verdict = Evaluate(candidate);
            if (verdict == Verdict.Throttle)
            {
                IsThrottled = true;
            }

            return verdict == Verdict.Yes;
        });
    }

    private bool IsReliableAndAsGood(Candidate candidate, (int InZone, int InRack) neighbours) =>
        IsReliable(candidate) && HasAtMostNeighbours(candidate, neighbours);

    private bool HasFewerNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) < 0;

    private bool HasAtMostNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) <= 0;

    private bool IsReliable(Candidate candidate) => !FailedStartDecider.ShouldAvoid(snapshot, candidate.Worker)
        && !planning.Context.InFlight.IsSlowTarget(candidate.Id)
        && !WorkerChange.HoldsMoves(snapshot, candidate.Worker);

    private (int InZone, int InRack) CountNeighbours(Candidate candidate)
    {
        // A location that has only just changed may be wrong, so the former location counts.
        var location = WorkerChange.GetSettledLocation(snapshot, candidate.Worker);
        return Topology.CountNeighbours(snapshot, shard, location, sourceId, usesSettledLocations: hasChangedReplica);
    }

    private Verdict Evaluate(Candidate candidate)
    {
        if (!Topology.IsBelowNeighbourLimit(snapshot, shard, candidate.Worker.Location, sourceId, neighbourLimit))
        {
            return Verdict.No;
        }

        var verdict = planning.Evaluate(candidate.Worker, shard, kind, sourceId);
        if (verdict == Verdict.No)
        {
            return Verdict.No;
        }

        var canWait = kind is MoveKind.Rule or MoveKind.Rebalance;
        if (canWait && WorkerChange.HoldsMoves(snapshot, candidate.Worker))
        {
            ChangedWorkerId = candidate.Id;
            return Verdict.No;
        }

        return verdict;
    }

    // Returns the best worker that canReceive accepts. neighboursToMatch only narrows the search, so canReceive must
    // compare the neighbours itself.
    private Candidate? Find(Func<Candidate, bool> canReceive, (int InZone, int InRack)? neighboursToMatch = null)
    {
        var minSeparation = NeedsOwnZone(neighboursToMatch) ? Separation.Zone : Separation.Worker;

        // Targets.Find runs the search only if its cheap checks pass. It wraps canReceive to count the planning steps.
        return planning.Targets.Find(shard, kind, sourceId, neighbourLimit, canReceive, search: countedCanReceive =>
        {
            var pool = planning.GetPool(shard);
            var others = planning.Targets.GetOtherReplicaLocations(shard, sourceId);
            return pool.FindBest(others, minSeparation, donor: null, countedCanReceive);
        });
    }

    // Whether the search can skip the zones that hold another replica of the shard.
    private bool NeedsOwnZone((int InZone, int InRack)? neighboursToMatch)
    {
        // The target must stay below the limit, and the only count below (1, 0) is (0, 0).
        if (neighbourLimit is (InZone: 1, InRack: 0))
        {
            return true;
        }

        // The pool would skip a changed replica's new zone, although the replica still counts in its former zone.
        if (hasChangedReplica)
        {
            return false;
        }

        return neighboursToMatch is (InZone: 0, InRack: 0);
    }
}
