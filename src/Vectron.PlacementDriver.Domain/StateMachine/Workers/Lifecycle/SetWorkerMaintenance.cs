using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers.Lifecycle;

/// <summary>
/// Starts maintenance for a planned restart. Until the given time, the worker keeps its replicas even if it is silent,
/// and gets no new replicas. A shard's route omits the worker if other workers can serve the shard. A worker that is
/// already down can be put into maintenance too. A time of 0 ends maintenance early.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, with
/// <see cref="RejectionReason.InvalidArgument"/> if the time is too far ahead or is not in the future, and with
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

        var isInRange = UntilUnixMs > draft.ClockUnixMs && UntilUnixMs - draft.ClockUnixMs <= MaxDurationMs;
        if (UntilUnixMs != 0 && !isInRange)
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

        if (worker.MaintenanceUntilUnixMs != UntilUnixMs)
        {
            draft.Put(worker with
            {
                MaintenanceUntilUnixMs = UntilUnixMs,
                // A worker that enters maintenance is no longer down (0), so that it keeps its replicas.
                DownSinceUnixMs = UntilUnixMs == 0 ? worker.DownSinceUnixMs : 0,

                // True from the end of maintenance until the worker's next heartbeat.
                UnheardSinceMaintenance = UntilUnixMs == 0 && draft.FeatureLevel >= FeatureLevels.ReturnFromMaintenance ? true : null,
            });
            draft.AddHistoryEntry(HistorySubject.Worker, CreateHistoryMessage(draft.ClockUnixMs), WorkerId);
        }

        return CommandOutcome.Accepted(WorkerId);
    }

    private CodedMessage CreateHistoryMessage(long nowUnixMs) => UntilUnixMs == 0
        ? MessageCode.MaintenanceEnded.With(WorkerId)
        : MessageCode.MaintenanceBegun.With(WorkerId, (UntilUnixMs - nowUnixMs) / 1000);
}
