using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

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
