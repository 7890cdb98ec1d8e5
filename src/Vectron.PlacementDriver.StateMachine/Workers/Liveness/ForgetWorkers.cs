using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>
/// Forgets the given workers, so that they are no longer listed. A worker is forgotten only if it is down and holds no
/// replicas. It must also be retired or have been silent for the configured time. Unless it is retired, a forgotten
/// worker gets its previous state back when it sends a heartbeat or registers.
/// </summary>
public sealed record ForgetWorkers(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var silentWorker in Workers)
        {
            if (draft.FindWorker(silentWorker.WorkerId) is not { } worker)
            {
                continue;
            }

            var isStillSilent = worker.LastHeartbeatUnixMs == silentWorker.LastHeartbeatUnixMs;
            if (isStillSilent && LivenessCheck.CanBeForgotten(worker, draft.ClockUnixMs, draft.Settings))
            {
                Forget(draft, worker);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void Forget(PlacementDraft draft, Worker worker)
    {
        draft.PutAbsent(new AbsentWorker(worker, draft.ClockUnixMs, Removed: worker.IsRetired));
        var code = worker.IsRetired ? MessageCode.RetiredWorkerForgotten : MessageCode.WorkerForgotten;
        draft.AddHistoryEntry(HistorySubject.Worker, code.With(worker.Id), worker.Id);
    }
}
