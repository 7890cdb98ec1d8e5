using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Declares a worker's data disk permanently lost. The worker's id is retired: its heartbeats are rejected and its
/// replicas are replaced. The next worker to register with the same Raft address gets a new id. Only an operator can
/// tell a lost disk from one that is not mounted, so the driver refuses such a worker until this command has run.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> if <see cref="DiskLossGuard"/> objects. Has no effect if the disk
/// is already declared lost.
/// </remarks>
public sealed record DeclareDiskLost(ulong WorkerId) : Command
{
    /// <summary>True to retire the worker even if <see cref="DiskLossGuard"/> objects; otherwise null.</summary>
    public bool? Force { get; init; }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Force is null ? FeatureLevels.First : Level12.GuardedDisks;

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

        if (Force != true && DiskLossGuard.FindObjection(draft, worker) is { } objection)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, objection);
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
