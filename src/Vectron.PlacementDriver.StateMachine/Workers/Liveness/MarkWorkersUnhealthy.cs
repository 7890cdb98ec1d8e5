using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>
/// Marks silent workers as unhealthy. A worker is skipped if it has sent a heartbeat since the command was created, or
/// if it has been silent for less than <see cref="Settings.ClusterSettings.UnhealthyAfterMs"/>.
/// </summary>
public sealed record MarkWorkersUnhealthy(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var (workerId, lastHeartbeatUnixMs) in Workers)
        {
            if (draft.FindWorker(workerId) is not { Healthy: true } worker)
            {
                continue;
            }

            var isStillSilent = worker.LastHeartbeatUnixMs == lastHeartbeatUnixMs;
            var hasTimedOut = draft.ClockUnixMs - worker.LastHeartbeatUnixMs >= draft.Settings.UnhealthyAfterMs;
            if (isStillSilent && hasTimedOut)
            {
                MarkUnhealthy(draft, worker);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void MarkUnhealthy(PlacementDraft draft, Worker worker)
    {
        var unhealthyWorker = worker with { Healthy = false };
        draft.Put(unhealthyWorker);
        ShardRetirement.StopWaitingFor(draft, unhealthyWorker);

        var silentSeconds = (draft.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000;
        var message = MessageCode.WorkerUnhealthy.With(worker.Id, silentSeconds);
        draft.AddHistoryEntry(HistorySubject.Worker, message, worker.Id);
    }
}
