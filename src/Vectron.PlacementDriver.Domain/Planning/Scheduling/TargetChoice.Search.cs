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
    private readonly bool hasChangedReplica =
        shard.Replicas.Any(id => id != sourceId && HasJustChanged(planning.Snapshot, id));

    /// <summary>
    /// A worker that could be the target if it had not just changed its location or size; null for none. See
    /// <see cref="WorkerChange"/>. <see cref="Evaluate"/> sets this when it rejects such a worker.
    /// </summary>
    public ulong? ChangedWorkerId { get; private set; }

    private static bool HasJustChanged(PlacementSnapshot state, ulong workerId) =>
        state.FindWorker(workerId) is { } worker && WorkerChange.HoldsMoves(state, worker);

    // The worker may be the target, and the move can start now.
    private bool IsFree(Candidate candidate) => Evaluate(candidate) == Verdict.Yes;

    // The worker may be the target, but the move may have to wait for other moves.
    private bool IsFreeOrBusy(Candidate candidate) => Evaluate(candidate) != Verdict.No;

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

    private (int InZone, int InRack) CountNeighbours(Candidate candidate)
    {
        var location = WorkerChange.GetSettledLocation(snapshot, candidate.Worker);
        return Topology.CountNeighbours(snapshot, shard, location, sourceId, usesSettledLocations: hasChangedReplica);
    }

    private bool HasFewerNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) < 0;

    private bool HasAtMostNeighbours(Candidate candidate, (int InZone, int InRack) neighbours) =>
        CountNeighbours(candidate).CompareTo(neighbours) <= 0;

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
        // The target must stay below the limit, and the only count below (1, 0) is (0, 0). The limit uses the reported
        // locations, as the pool does, so a recent change does not matter here.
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

    private Candidate? FindBestSpread()
    {
        var target = Find(IsFreeOrBusy);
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

        return Find(other => HasFewerNeighbours(other, neighbours) && IsFreeOrBusy(other));
    }
}
