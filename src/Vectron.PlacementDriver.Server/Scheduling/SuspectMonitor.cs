using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: finds workers that have been silent for <c>suspect_after_ms</c>. This covers the failures that close
/// no connection, such as a loss of power.
/// </summary>
internal sealed class SuspectMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly ObservationPeriod observationPeriod = new(replication, time);

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        var isCheckDue = observationPeriod.TryBeginCheck(CheckInterval);
        if (!isCheckDue)
        {
            return null;
        }

        var untilUnixMs = observationPeriod.HeardUntilUnixMs;
        var candidates = LivenessCheck.FindSuspect(state, untilUnixMs, observationPeriod.SinceUnixMs);

        // Check each candidate again with the time in the leader's heartbeat buffer. Steady heartbeats reach the log
        // late, so the time in the state may be older than the timeout even for a live worker.
        var cutoffUnixMs = untilUnixMs - state.Settings.GetSuspectAfterMs();
        var silent = candidates
            .Select(replication.BufferedHeartbeats.WithLatestHeartbeat)
            .Where(worker => worker.LastHeartbeatUnixMs <= cutoffUnixMs)
            .Take(MarkWorkersSuspect.MaxWorkers)
            .ToImmutableArray();
        return silent.IsEmpty ? null : new MarkWorkersSuspect(silent);
    }
}
