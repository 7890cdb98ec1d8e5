using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>
/// Marks silent workers as down, so that their replicas are replaced. Skips a worker that has sent a heartbeat in the
/// meantime, is in maintenance, or has not been silent for the down timeout.
/// </summary>
public sealed record MarkWorkersDown(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var finding in Workers)
        {
            if (draft.FindWorker(finding.WorkerId) is { IsDown: false } worker
                && worker.LastHeartbeatUnixMs == finding.LastHeartbeatUnixMs
                && draft.ClockUnixMs - finding.LastHeartbeatUnixMs >= draft.Settings.SilenceUntilDownMs
                && draft.ClockUnixMs >= worker.MaintenanceUntilUnixMs)
            {
                Mark(draft, worker);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static void Mark(PlacementDraft draft, Worker worker)
    {
        var down = worker with { Healthy = false, DownSinceUnixMs = draft.ClockUnixMs, MaintenanceUntilUnixMs = 0 };
        draft.Put(down);
        ShardRetirement.HandleSilentWorker(draft, down);
        draft.Note(
            HistorySubject.Worker,
            MessageCode.WorkerDown.With(worker.Id, (draft.ClockUnixMs - worker.LastHeartbeatUnixMs) / 1000, worker.Shards.Count),
            worker.Id);
    }
}
