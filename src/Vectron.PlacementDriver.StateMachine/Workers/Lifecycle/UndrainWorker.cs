using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Stops a drain or a decommission: the worker keeps its remaining replicas and may get new ones. Rejected with
/// <see cref="RejectionReason.NotFound"/> for an unknown worker. Changes nothing if the worker is not draining.
/// </summary>
public sealed record UndrainWorker(ulong WorkerId) : Command
{
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        if (worker.IsDraining)
        {
            draft.Put(worker with { DrainingSinceUnixMs = 0, IsDecommissioning = null });
            draft.AddHistoryEntry(
                HistorySubject.Worker,
                MessageCode.WorkerUndrained.With(WorkerId, worker.Shards.Count),
                WorkerId);
        }

        return CommandOutcome.Accepted(WorkerId);
    }
}
