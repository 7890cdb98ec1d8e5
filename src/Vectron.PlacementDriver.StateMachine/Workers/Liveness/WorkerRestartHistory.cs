using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>
/// A worker's recent restarts and periods of silence, stored in <see cref="Worker.LastReturn"/>. All times are by the
/// cluster's clock.
/// </summary>
/// <param name="Restarts">
/// The number of consecutive restarts, each within ten minutes of the previous start. Restarts during maintenance do
/// not count.
/// </param>
/// <param name="UnsteadyUntilUnixMs">
/// The time until which a worker that keeps restarting counts as unsteady and gets no new replicas; 0 if it is steady.
/// </param>
/// <param name="GraceUntilUnixMs">
/// The end of the grace period that starts when a silent worker sends heartbeats again. Until then, repairs do not
/// count the worker toward a shard's majority. See <see cref="GracePeriod"/>.
/// </param>
/// <param name="SilentFromUnixMs">When the worker's last period of silence began.</param>
public sealed record WorkerRestartHistory(int Restarts, long UnsteadyUntilUnixMs, long GraceUntilUnixMs, long SilentFromUnixMs)
{
    private const int UnsteadyRestartThreshold = 3;
    private const long RestartWindowMs = 600_000;

    private static readonly WorkerRestartHistory None = new(0, 0, 0, 0);

    /// <summary>Returns the updated record after a registration.</summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the registration.</param>
    internal static WorkerRestartHistory? UpdateOnRegistration(IPlacementState state, Worker before)
    {
        if (state.FeatureLevel < Level3.ReturningWorkers)
        {
            return before.LastReturn;
        }

        // A second registration without a heartbeat in between may be a retry, so it does not count as a restart.
        var hasSentHeartbeatSinceRegistering = before.State == WorkerState.Ready;
        if (!hasSentHeartbeatSinceRegistering)
        {
            return before.LastReturn;
        }

        var history = WithGraceIfWasSilent(state, before);
        if (before.MayBeStoppedForMaintenance)
        {
            return history;
        }

        history ??= None;
        var uptimeMs = state.ClockUnixMs - before.RegisteredUnixMs;
        return history.WithRestart(state, uptimeMs);
    }

    /// <summary>Returns the updated record after a heartbeat.</summary>
    /// <param name="state">The state.</param>
    /// <param name="before">The worker before the heartbeat.</param>
    internal static WorkerRestartHistory? UpdateOnHeartbeat(IPlacementState state, Worker before) =>
        state.FeatureLevel < Level3.ReturningWorkers ? before.LastReturn : WithGraceIfWasSilent(state, before);

    // The grace period is as long as the preceding silence, up to the down timeout. So a worker that often misses a few
    // heartbeats delays repairs only briefly.
    private static WorkerRestartHistory? WithGraceIfWasSilent(IPlacementState state, Worker before)
    {
        var silenceMs = state.ClockUnixMs - before.LastHeartbeatUnixMs;
        var wasSilent = !before.Healthy && silenceMs >= state.Settings.UnhealthyAfterMs;
        var needsGracePeriod = wasSilent && !before.Shards.IsEmpty;
        if (!needsGracePeriod)
        {
            return before.LastReturn;
        }

        var history = before.LastReturn ?? None;
        var graceMs = Math.Min(silenceMs, state.Settings.EffectiveDownAfterMs);
        return history with
        {
            GraceUntilUnixMs = state.ClockUnixMs + graceMs,
            SilentFromUnixMs = before.LastHeartbeatUnixMs,
        };
    }

    private WorkerRestartHistory WithRestart(IPlacementState state, long uptimeMs)
    {
        // The cap keeps the count from overflowing.
        var earlierRestarts = Math.Min(Restarts, int.MaxValue - 1);
        var isConsecutive = uptimeMs < RestartWindowMs;
        var restarts = isConsecutive ? earlierRestarts + 1 : 1;
        if (restarts < UnsteadyRestartThreshold)
        {
            return this with { Restarts = restarts, UnsteadyUntilUnixMs = 0 };
        }

        var requiredUptimeMs = GetUptimeToBecomeSteadyMs(state, lastUptimeMs: uptimeMs);
        return this with { Restarts = restarts, UnsteadyUntilUnixMs = state.ClockUnixMs + requiredUptimeMs };
    }

    private static long GetUptimeToBecomeSteadyMs(IPlacementState state, long lastUptimeMs)
    {
        // Without the doubling, a crash-looping worker would count as steady just before each crash.
        var doubledUptimeMs = 2 * lastUptimeMs;

        // This minimum applies after a very short run.
        var minUptimeMs = Math.Min(state.Settings.EffectiveDownAfterMs, RestartWindowMs);
        return Math.Max(doubledUptimeMs, minUptimeMs);
    }
}
