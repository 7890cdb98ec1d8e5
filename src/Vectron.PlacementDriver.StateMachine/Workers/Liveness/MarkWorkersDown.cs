using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>
/// Marks silent workers as down, so that their replicas are replaced. Skips a worker that has sent a heartbeat since
/// the leader found it silent, is in maintenance, or has been silent for less than the down timeout.
/// </summary>
public sealed record MarkWorkersDown(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var silentWorker in Workers)
        {
            var worker = draft.FindWorker(silentWorker.WorkerId);
            if (worker is null || worker.IsDown)
            {
                continue;
            }

            var isStillSilent = worker.LastHeartbeatUnixMs == silentWorker.LastHeartbeatUnixMs;
            var hasTimedOut = draft.ClockUnixMs - worker.LastHeartbeatUnixMs >= DownTimeout.GetMs(draft, worker);
            var isInMaintenance = draft.ClockUnixMs < worker.MaintenanceUntilUnixMs;
            if (isStillSilent && hasTimedOut && !isInMaintenance)
            {
                MarkDown(draft, worker);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void MarkDown(PlacementDraft draft, Worker worker)
    {
        var downWorker = worker with { Healthy = false, DownSinceUnixMs = draft.ClockUnixMs, MaintenanceUntilUnixMs = 0 };
        draft.Put(downWorker);
        ShardRetirement.StopWaitingFor(draft, downWorker);

        var silentSeconds = (draft.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000;
        var message = MessageCode.WorkerDown.With(worker.Id, silentSeconds, worker.Shards.Count);
        draft.AddHistoryEntry(HistorySubject.Worker, message, worker.Id);
    }
}
