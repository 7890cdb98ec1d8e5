using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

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
            if (draft.FindWorker(silentWorker.WorkerId) is { IsDown: false } worker
                && worker.LastHeartbeatUnixMs == silentWorker.LastHeartbeatUnixMs
                && draft.ClockUnixMs - silentWorker.LastHeartbeatUnixMs >= draft.Settings.EffectiveDownAfterMs
                && draft.ClockUnixMs >= worker.MaintenanceUntilUnixMs)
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
        ShardRetirement.HandleSilentWorker(draft, downWorker);
        draft.AddHistoryEntry(
            HistorySubject.Worker,
            MessageCode.WorkerDown.With(worker.Id, (draft.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000, worker.Shards.Count),
            worker.Id);
    }
}
