using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>
/// Marks silent workers as unhealthy. Skips a worker that has sent a heartbeat in the meantime, or has not been silent
/// for the unhealthy timeout.
/// </summary>
public sealed record MarkWorkersUnhealthy(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var (workerId, lastHeartbeatUnixMs) in Workers)
        {
            if (draft.FindWorker(workerId) is { Healthy: true } worker
                && worker.LastHeartbeatUnixMs == lastHeartbeatUnixMs
                && draft.ClockUnixMs - lastHeartbeatUnixMs >= draft.Settings.UnhealthyAfterMs)
            {
                var unhealthyWorker = worker with { Healthy = false };
                draft.Put(unhealthyWorker);
                ShardRetirement.HandleSilentWorker(draft, unhealthyWorker);
                draft.AddHistoryEntry(
                    HistorySubject.Worker,
                    MessageCode.WorkerUnhealthy.With(workerId, (draft.ClockUnixMs - lastHeartbeatUnixMs) / 1000),
                    workerId);
            }
        }

        return CommandOutcome.Accepted();
    }
}
