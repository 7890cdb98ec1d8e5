using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Workers.Lifecycle;

/// <summary>
/// Declares a worker's data disk permanently lost. The worker's id is retired: its heartbeats are rejected and its
/// replicas are replaced. The next worker to register with the same Raft address gets a new id. The driver detects a
/// wiped disk automatically only if the worker's <c>data_incarnation</c> changes. Otherwise the loss looks like an
/// ordinary restart, and this command is needed.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker. Has no effect if the disk is already
/// declared lost.
/// </remarks>
public sealed record DeclareDiskLost(ulong WorkerId) : Command
{
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var worker = draft.FindWorker(WorkerId) ?? draft.FindAbsentWorker(WorkerId)?.Worker;
        if (worker is null)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        if (draft.Freeze is { } freeze)
        {
            // A disk cannot be declared lost while the cluster is frozen.
            return freeze.Reject(MessageCode.DiskLossNotDeclared.With(WorkerId));
        }

        if (!worker.IsRetired)
        {
            // Clear the incarnation, so that the lost disk can never reclaim this id.
            var withoutDisk = worker with { DataIncarnation = "" };
            WorkerIdentity.Retire(draft, withoutDisk, MessageCode.DiskDeclaredLost.With(WorkerId));
        }

        return CommandOutcome.Accepted(WorkerId);
    }
}
