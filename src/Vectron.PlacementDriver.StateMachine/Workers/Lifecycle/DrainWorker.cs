using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Moves all replicas off a worker. The worker serves each replica until that replica has moved, and gets no new
/// replicas. The drain continues across restarts, until an <see cref="UndrainWorker"/> command ends it.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> if no other worker can take one of the replicas.
/// </remarks>
public sealed record DrainWorker(ulong WorkerId) : Command
{
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        if (worker.IsDraining)
        {
            return CommandOutcome.Accepted(WorkerId);
        }

        if (DrainCheck.FindObstacle(draft, worker) is { } obstacle)
        {
            // A freeze alone does not prevent a drain. It only replaces the obstacle as the reason for the rejection.
            var mayNameFreeze = draft.FeatureLevel >= Level2.CodedMessages;
            if (mayNameFreeze && draft.Freeze is { } freeze)
            {
                return freeze.Reject(MessageCode.WorkerNotDrained.With(WorkerId));
            }

            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle);
        }

        draft.Put(worker with { DrainingSinceUnixMs = draft.ClockUnixMs });
        draft.AddHistoryEntry(
            HistorySubject.Worker,
            MessageCode.WorkerDraining.With(WorkerId, worker.Shards.Count),
            WorkerId);
        draft.NoteIfDrained(WorkerId);
        return CommandOutcome.Accepted(WorkerId);
    }
}
