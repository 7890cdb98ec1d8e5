using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Starts maintenance for a planned restart. Until the given time, the worker keeps its replicas even if it is silent,
/// and gets no new replicas. A shard's route omits the worker if other workers can serve the shard. A worker that is
/// already down can be put into maintenance too. A time of 0 ends maintenance early.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, with
/// <see cref="RejectionReason.InvalidArgument"/> if a time other than 0 is too far ahead or not in the future, and with
/// <see cref="RejectionReason.FailedPrecondition"/> if the worker's disk is lost.
/// </remarks>
/// <param name="WorkerId">The worker.</param>
/// <param name="UntilUnixMs">
/// When maintenance ends, at most <see cref="MaxDurationMs"/> ahead of the cluster clock; 0 to end it now.
/// </param>
public sealed record SetWorkerMaintenance(ulong WorkerId, long UntilUnixMs) : Command
{
    /// <summary>Seven days. A worker that is away for longer should be drained instead.</summary>
    public const long MaxDurationMs = 7L * 24 * 3_600 * 1_000;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        var endsMaintenance = UntilUnixMs == 0;
        var isInRange = UntilUnixMs > draft.ClockUnixMs && UntilUnixMs - draft.ClockUnixMs <= MaxDurationMs;
        if (!endsMaintenance && !isInRange)
        {
            return CommandOutcome.Rejected(
                RejectionReason.InvalidArgument,
                MessageCode.MaintenanceOutOfRange.With(UntilUnixMs, draft.ClockUnixMs, MaxDurationMs));
        }

        if (worker.IsRetired)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition,
                MessageCode.MaintenanceWithoutDisk.With(WorkerId));
        }

        if (worker.MaintenanceUntilUnixMs == UntilUnixMs)
        {
            return CommandOutcome.Accepted(WorkerId);
        }

        if (endsMaintenance)
        {
            EndMaintenance(draft, worker);
        }
        else
        {
            StartMaintenance(draft, worker);
        }

        return CommandOutcome.Accepted(WorkerId);
    }

    private void EndMaintenance(PlacementDraft draft, Worker worker)
    {
        // The worker may still be offline, so it counts as possibly stopped until its next heartbeat.
        // Earlier feature levels do not have this flag, so there it stays null.
        var awaitsHeartbeat = draft.FeatureLevel >= Level3.ReturnFromMaintenance;
        draft.Put(worker with
        {
            MaintenanceUntilUnixMs = 0,
            UnheardSinceMaintenance = awaitsHeartbeat ? true : null,
        });
        draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.MaintenanceEnded.With(WorkerId), WorkerId);
    }

    private void StartMaintenance(PlacementDraft draft, Worker worker)
    {
        draft.Put(worker with
        {
            MaintenanceUntilUnixMs = UntilUnixMs,
            // The worker no longer counts as down, so that it keeps its replicas.
            DownSinceUnixMs = 0,
            UnheardSinceMaintenance = null,
        });
        var seconds = (UntilUnixMs - draft.ClockUnixMs) / 1000;
        draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.MaintenanceBegun.With(WorkerId, seconds), WorkerId);
    }
}
