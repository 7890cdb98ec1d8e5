using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds the workers that may be the target, and counts their <em>neighbours</em>: the shard's other replicas in their
/// zone or rack.
/// </summary>
/// <remarks>
/// A change of a worker's location or size may be a mistake (see <see cref="WorkerChange"/>). So for a while, the
/// worker gets no move that can wait, and still counts at its former location, which is called <em>settled</em>.
/// </remarks>
internal sealed partial class TargetChoice
{
    // Whether the worker of a remaining replica has just changed its location or size.
    private readonly bool hasReplicaOnChangedWorker =
        shard.Replicas.Any(id => id != sourceId && HasJustChanged(planning.Snapshot, planning.Snapshot.FindWorker(id)));

    /// <summary>
    /// The last worker that <see cref="Choose"/> rejected only because it had just changed its location or size; null
    /// for none.
    /// </summary>
    public ulong? ChangedWorkerId { get; private set; }

    private Candidate? FindBestSpread()
    {
        var target = Find(IsAllowed);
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
        var hasRecentChange = hasReplicaOnChangedWorker || HasJustChanged(snapshot, target.Worker);
        if (!hasRecentChange)
        {
            return null;
        }

        var neighbours = CountNeighbours(target);
        if (neighbours is (InZone: 0, InRack: 0))
        {
            return null;
        }

        return Find(other => HasFewerNeighbours(other, neighbours) && IsAllowed(other));
    }

    // Returns the best worker that isAcceptable accepts. minSeparation only saves work: with Separation.Zone, the
    // search skips the zones that hold another replica.
    private Candidate? Find(Func<Candidate, bool> isAcceptable, Separation minSeparation = Separation.Worker)
    {
        // The limit is exclusive and counts reported locations, so "fewer than one in the zone" needs an empty zone.
        var limitNeedsOwnZone = neighbourLimit is (InZone: 1, InRack: 0);
        var separation = limitNeedsOwnZone ? Separation.Zone : minSeparation;
        return planning.Targets.Find(shard, kind, sourceId, neighbourLimit, isAcceptable, SearchPool);

        Candidate? SearchPool(Func<Candidate, bool> isAcceptableCounted)
        {
            var pool = planning.GetPool(shard);
            var others = planning.Targets.GetOtherReplicaLocations(shard, sourceId);
            return pool.FindMoveTarget(others, separation, donor: null, isAcceptableCounted);
        }
    }

    // Returns the minSeparation for a search that accepts only workers with at most these neighbours.
    private Separation GetSeparationToMatch((int InZone, int InRack) neighbours)
    {
        // The search would skip the new zone of a changed worker, although its replica still counts in the former zone.
        if (hasReplicaOnChangedWorker)
        {
            return Separation.Worker;
        }

        return neighbours is (InZone: 0, InRack: 0) ? Separation.Zone : Separation.Worker;
    }

    // The worker may be the target, and the move can start now.
    private bool IsFree(Candidate candidate) => EvaluateAndNoteChangedWorker(candidate) == Verdict.Yes;

    // The worker may be the target, but the move may have to wait for other moves.
    private bool IsAllowed(Candidate candidate) => EvaluateAndNoteChangedWorker(candidate) != Verdict.No;

    private Verdict EvaluateAndNoteChangedWorker(Candidate candidate)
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
        if (canWait && HasJustChanged(snapshot, candidate.Worker))
        {
            ChangedWorkerId = candidate.Id;
            return Verdict.No;
        }

        return verdict;
    }

    private (int InZone, int InRack) CountNeighbours(Candidate candidate)
    {
        var location = WorkerChange.GetSettledLocation(snapshot, candidate.Worker);
        return Topology.CountNeighbours(
            snapshot, shard, location, sourceId, usesSettledLocations: hasReplicaOnChangedWorker);
    }

    private bool HasFewerNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) < 0;

    private bool HasAtMostNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) <= 0;

    private static bool HasJustChanged(PlacementSnapshot state, Worker? worker) =>
        worker is not null && WorkerChange.AreMovesOnHold(state, worker);
}
