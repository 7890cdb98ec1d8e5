using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>
/// Removes the given workers from the worker list if they are down and hold no replicas. A worker is removed once it
/// has been silent for the configured time, or immediately if its id is retired. A forgotten worker gets its previous
/// state back when it sends a heartbeat or registers.
/// </summary>
public sealed record ForgetWorkers(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var silentWorker in Workers)
        {
            if (draft.FindWorker(silentWorker.WorkerId) is { } worker
                && worker.LastHeartbeatUnixMs == silentWorker.LastHeartbeatUnixMs
                && LivenessCheck.CanBeForgotten(worker, draft.ClockUnixMs, draft.Settings))
            {
                draft.PutAbsent(new AbsentWorker(worker, draft.ClockUnixMs, Removed: worker.IsRetired));
                draft.AddHistoryEntry(
                    HistorySubject.Worker,
                    (worker.IsRetired ? MessageCode.RetiredWorkerForgotten : MessageCode.WorkerForgotten).With(worker.Id),
                    worker.Id);
            }
        }

        return CommandOutcome.Accepted();
    }
}
