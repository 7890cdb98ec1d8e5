using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Searches for a target for the constructor's shard, and decides which workers are allowed at all. An allowed worker
// is free if the move can start now.
internal sealed partial class TargetChoice
{
    /// <summary>
    /// The last worker that was rejected only because it had just changed its location or size; null for none. Such a
    /// change may be a mistake, so for a while the worker gets no move that can wait.
    /// </summary>
    public ulong? ChangedWorkerId { get; private set; }

    private Candidate? Find(Func<Candidate, bool> isAcceptable, Separation minSeparation = Separation.Worker)
    {
        // The limit is exclusive, so this one allows no neighbour at all. Like the pool, it uses reported locations.
        var limitNeedsOwnZone = neighbourLimit is (InZone: 1, InRack: 0, OnHost: 0);
        var separation = limitNeedsOwnZone ? Separation.Zone : minSeparation;
        return planning.Targets.Find(shard, kind, sourceId, neighbourLimit, separation, isAcceptable);
    }

    private bool IsAllowed(Candidate candidate) => EvaluateAndNoteChangedWorker(candidate) != Verdict.No;

    private bool IsFree(Candidate candidate) => EvaluateAndNoteChangedWorker(candidate) == Verdict.Yes;

    private Verdict EvaluateAndNoteChangedWorker(Candidate candidate)
    {
        if (!Topology.IsBelowNeighbourLimit(snapshot, shard, candidate.Worker, sourceId, neighbourLimit))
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

    private static bool HasJustChanged(PlacementSnapshot state, Worker? worker) =>
        worker is not null && WorkerChange.AreMovesOnHold(state, worker);
}
