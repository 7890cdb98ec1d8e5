using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>
/// Records, in one command, many heartbeats that needed no log entry of their own (<see cref="SteadyHeartbeat"/>).
/// For each worker, it stores the heartbeat's time and any change in load. A worker is skipped if it is not serving, or
/// if a newer heartbeat is already recorded.
/// </summary>
/// <param name="UnixMs">The reference time for <paramref name="AgesMs"/>, by the cluster clock.</param>
/// <param name="WorkerIds">The workers' ids, in ascending order.</param>
/// <param name="AgesMs">The age of each worker's last heartbeat at that time.</param>
/// <param name="Loads">The changed loads of some of these workers, sorted by worker id.</param>
public sealed record RecordSteadyBeats(
    long UnixMs, ImmutableArray<ulong> WorkerIds, ImmutableArray<long> AgesMs, ImmutableArray<WorkerLoadUpdate> Loads) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        var isListMissing = WorkerIds.IsDefault || AgesMs.IsDefault || Loads.IsDefault;
        if (isListMissing || WorkerIds.Length != AgesMs.Length)
        {
            return "each worker needs a heartbeat age, and the list of loads is required";
        }

        return null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level2.SteadyHeartbeats;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        // The size of one worker id and its heartbeat age.
        const int BytesPerHeartbeat = 20;
        return base.EstimateBytes() + (BytesPerHeartbeat * WorkerIds.Length) + Loads.Sum(load => load.EstimateBytes());
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        // The workers and the loads are both sorted by worker id, so one pass pairs them.
        var loadIndex = 0;
        for (var i = 0; i < WorkerIds.Length; i++)
        {
            var id = WorkerIds[i];
            while (loadIndex < Loads.Length && Loads[loadIndex].WorkerId < id)
            {
                loadIndex++;
            }

            var heartbeatUnixMs = Math.Min(UnixMs - AgesMs[i], draft.ClockUnixMs);
            if (draft.FindWorker(id) is not { IsServing: true } worker)
            {
                continue;
            }

            if (heartbeatUnixMs < worker.LastHeartbeatUnixMs)
            {
                continue;
            }

            var updated = worker with { LastHeartbeatUnixMs = heartbeatUnixMs };
            var hasLoad = loadIndex < Loads.Length && Loads[loadIndex].WorkerId == id;
            if (hasLoad)
            {
                updated = Loads[loadIndex].ApplyTo(updated);
            }

            draft.Put(updated);
        }

        return CommandOutcome.Accepted();
    }
}
