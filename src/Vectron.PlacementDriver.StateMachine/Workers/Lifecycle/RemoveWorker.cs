using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Removes a worker from the list and refuses its heartbeats until it registers again. If the worker registers with the
/// same Raft address, it gets the same id, because its disk is bound to that id.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> while the worker holds replicas.
/// </remarks>
public sealed record RemoveWorker(ulong WorkerId) : Command
{
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var worker = draft.FindWorker(WorkerId) ?? FindForgottenWorker(draft);
        if (worker is null)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.WorkerNotRemoved.With(WorkerId));
        }

        if (!worker.Shards.IsEmpty)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, ExplainRemainingReplicas(draft, worker));
        }

        if (worker.IsDecommissioning == true)
        {
            RetireDrainedWorkers.Retire(draft, worker);
            return CommandOutcome.Accepted(WorkerId);
        }

        draft.PutAbsent(new AbsentWorker(worker, draft.ClockUnixMs, Removed: true));
        draft.AddHistoryEntry(
            HistorySubject.Worker,
            MessageCode.WorkerRemoved.With(WorkerId),
            WorkerId);
        return CommandOutcome.Accepted(WorkerId);
    }

    private Worker? FindForgottenWorker(PlacementDraft draft) =>
        draft.FindAbsentWorker(WorkerId) is { Removed: false } forgotten ? forgotten.Worker : null;

    private static CodedMessage ExplainRemainingReplicas(PlacementDraft draft, Worker worker)
    {
        // The advice in the message depends on whether the worker is down, draining or neither.
        var messageCode = worker switch
        {
            { IsDown: true } when MayHoldNeededCopy(draft, worker) => MessageCode.HoldsCopiesDown,
            { IsDraining: true } => MessageCode.HoldsReplicasDraining,
            { IsDown: true } => MessageCode.HoldsReplicasDown,
            _ => MessageCode.HoldsReplicas,
        };
        return messageCode.With(worker.Id, worker.Shards.Count, worker.Shards.Min);
    }

    // Whether the worker's disk may hold a complete copy that is still needed. The driver does not replace such a
    // replica even if the worker is down, so the operator must not be told to wait for a replacement.
    private static bool MayHoldNeededCopy(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.Shards)
        {
            var shard = draft.FindShard(id);
            if (shard is null || shard.Retiring)
            {
                continue;
            }

            if (shard.Replicas.Contains(worker.Id) && draft.CopyRules.IsKeptWhileSilent(draft, shard, worker.Id))
            {
                return true;
            }
        }

        return false;
    }
}
