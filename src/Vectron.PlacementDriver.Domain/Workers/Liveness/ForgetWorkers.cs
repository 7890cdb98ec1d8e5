using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>
/// Removes from the worker list all workers that are down and hold no replicas. This happens after the configured
/// silence, or at once if the id is retired. A forgotten worker gets its previous state back when it sends a heartbeat
/// or registers.
/// </summary>
public sealed record ForgetWorkers(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var finding in Workers)
        {
            if (draft.FindWorker(finding.WorkerId) is { } worker
                && worker.LastHeartbeatUnixMs == finding.LastHeartbeatUnixMs
                && LivenessCheck.MayBeForgotten(worker, draft.ClockUnixMs, draft.Settings))
            {
                draft.PutAbsent(new AbsentWorker(worker, draft.ClockUnixMs, Removed: worker.IsRetired));
                draft.Note(
                    HistorySubject.Worker,
                    (worker.IsRetired ? MessageCode.RetiredWorkerForgotten : MessageCode.WorkerForgotten).With(worker.Id),
                    worker.Id);
            }
        }

        return CommandOutcome.Accepted();
    }
}
