using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers.Liveness;

/// <summary>A worker's recent restarts and periods of silence. All times are by the cluster's clock.</summary>
/// <param name="Restarts">
/// The number of consecutive restarts, each within ten minutes of the previous start. Restarts during maintenance do
/// not count.
/// </param>
/// <param name="UnsteadyUntilUnixMs">
/// The worker gets no replicas until this time, because it keeps restarting; 0 for none.
/// </param>
/// <param name="GraceUntilUnixMs">
/// After a silence, repairs do not rely on the worker until this time. See <see cref="GracePeriod"/>.
/// </param>
/// <param name="SilentFromUnixMs">When that silence began.</param>
public sealed record WorkerReturn(int Restarts, long UnsteadyUntilUnixMs, long GraceUntilUnixMs, long SilentFromUnixMs)
{
    private const int UnsteadyRestarts = 3;
    private const long RestartWindowMs = 600_000;

    private static readonly WorkerReturn None = new(0, 0, 0, 0);

    /// <summary>Returns the updated record after a registration.</summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the registration.</param>
    internal static WorkerReturn? AfterRegistration(IPlacementState state, Worker before)
    {
        // A second registration without a heartbeat in between may be a retry, so it does not count as a restart.
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || before.State != WorkerState.Ready)
        {
            return before.LastReturn;
        }

        var last = AfterHeartbeat(state, before);
        if (before.MayBeStopped)
        {
            return last;
        }

        var uptimeMs = state.ClockUnixMs - before.RegisteredUnixMs;
        var restarts = uptimeMs < RestartWindowMs ? Math.Min(last?.Restarts ?? 0, int.MaxValue - 1) + 1 : 1;

        // The worker must stay up much longer than it did last time. Otherwise it would count as stable just before
        // each crash.
        var settleMs = Math.Max(2 * uptimeMs, Math.Min(state.Settings.SilenceUntilDownMs, RestartWindowMs));
        return (last ?? None) with { Restarts = restarts, UnsteadyUntilUnixMs = restarts >= UnsteadyRestarts ? state.ClockUnixMs + settleMs : 0 };
    }

    /// <summary>
    /// Returns the updated record after a heartbeat. The grace period is as long as the preceding silence, up to the
    /// down timeout. So a worker that often misses a few heartbeats delays repairs only briefly.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    internal static WorkerReturn? AfterHeartbeat(IPlacementState state, Worker before)
    {
        var silenceMs = state.ClockUnixMs - before.LastHeartbeatUnixMs;
        if (state.FeatureLevel < FeatureLevels.ReturningWorkers || before.Healthy || before.Shards.IsEmpty || silenceMs < state.Settings.UnhealthyAfterMs)
        {
            return before.LastReturn;
        }

        return (before.LastReturn ?? None) with
        {
            GraceUntilUnixMs = state.ClockUnixMs + Math.Min(silenceMs, state.Settings.SilenceUntilDownMs),
            SilentFromUnixMs = before.LastHeartbeatUnixMs,
        };
    }
}
