using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>
/// A worker's recent restarts and periods of silence, stored in <see cref="Worker.LastReturn"/>. All times are by the
/// cluster's clock.
/// </summary>
/// <param name="Restarts">
/// The number of consecutive restarts, each within ten minutes of the previous start. Restarts during maintenance do
/// not count.
/// </param>
/// <param name="UnsteadyUntilUnixMs">
/// The time until which a worker that keeps restarting counts as unstable and gets no new replicas; 0 if it is stable.
/// </param>
/// <param name="GraceUntilUnixMs">
/// The end of the grace period that starts when a silent worker sends heartbeats again. Until then, repairs do not
/// count the worker toward a shard's majority. See <see cref="GracePeriod"/>.
/// </param>
/// <param name="SilentFromUnixMs">When the worker's last period of silence began.</param>
public sealed record WorkerRestartHistory(int Restarts, long UnsteadyUntilUnixMs, long GraceUntilUnixMs, long SilentFromUnixMs)
{
    private const int UnstableRestartThreshold = 3;
    private const long RestartWindowMs = 600_000;

    private static readonly WorkerRestartHistory None = new(0, 0, 0, 0);

    /// <summary>Returns the updated record after a registration.</summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the registration.</param>
    internal static WorkerRestartHistory? UpdateOnRegistration(IPlacementState state, Worker before)
    {
        // A second registration without a heartbeat in between may be a retry, so it does not count as a restart.
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || before.State != WorkerState.Ready)
        {
            return before.LastReturn;
        }

        // A registration ends a period of silence, just as a heartbeat does.
        var history = UpdateOnHeartbeat(state, before);
        if (before.MayBeStoppedForMaintenance)
        {
            return history;
        }

        var uptimeMs = state.ClockUnixMs - before.RegisteredUnixMs;

        // A restart after a long uptime starts a new count at 1. The cap keeps the count from overflowing.
        var earlierRestarts = Math.Min(history?.Restarts ?? 0, int.MaxValue - 1);
        var restarts = uptimeMs < RestartWindowMs ? earlierRestarts + 1 : 1;

        // The worker must stay up much longer than it did last time before it counts as stable. Otherwise a
        // crash-looping worker would count as stable just before each crash.
        var requiredUptimeMs = Math.Max(2 * uptimeMs, Math.Min(state.Settings.EffectiveDownAfterMs, RestartWindowMs));
        var unsteadyUntilUnixMs = restarts >= UnstableRestartThreshold ? state.ClockUnixMs + requiredUptimeMs : 0;
        return (history ?? None) with { Restarts = restarts, UnsteadyUntilUnixMs = unsteadyUntilUnixMs };
    }

    /// <summary>
    /// Returns the updated record after a heartbeat. The grace period is as long as the preceding silence, up to the
    /// down timeout. So a worker that often misses a few heartbeats delays repairs only briefly.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    internal static WorkerRestartHistory? UpdateOnHeartbeat(IPlacementState state, Worker before)
    {
        var silenceMs = state.ClockUnixMs - before.LastHeartbeatUnixMs;
        var wasSilentWithReplicas =
            !before.Healthy && !before.Shards.IsEmpty && silenceMs >= state.Settings.UnhealthyAfterMs;
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || !wasSilentWithReplicas)
        {
            return before.LastReturn;
        }

        return (before.LastReturn ?? None) with
        {
            GraceUntilUnixMs = state.ClockUnixMs + Math.Min(silenceMs, state.Settings.EffectiveDownAfterMs),
            SilentFromUnixMs = before.LastHeartbeatUnixMs,
        };
    }
}
