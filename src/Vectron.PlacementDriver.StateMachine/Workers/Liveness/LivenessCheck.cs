using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>Finds workers that have gone silent. Runs on the leader.</summary>
/// <remarks>
/// Silence counts only while the leader is able to receive heartbeats. Before the leader was elected, the driver itself
/// may have been down, and workers may take minutes to reconnect. So no worker is reported as silent until the leader
/// has been listening for the whole timeout. A restore restarts that time, because the backup's heartbeats are old.
/// </remarks>
public static class LivenessCheck
{
    /// <summary>Finds the healthy workers whose last heartbeat is older than the unhealthy timeout.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="nowUnixMs">The leader's wall clock, Unix milliseconds.</param>
    /// <param name="listeningSinceUnixMs">
    /// When the leader could first apply heartbeats in its term, by the same clock.
    /// </param>
    /// <returns>The workers, sorted by id; empty if there are none.</returns>
    public static ImmutableArray<SilentWorker> FindSilent(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs) =>
        Find(snapshot, nowUnixMs, listeningSinceUnixMs, snapshot.Settings.UnhealthyAfterMs, worker => worker.Healthy);

    /// <summary>Finds the serving workers whose last heartbeat is older than the suspect timeout, unless they are already suspect.</summary>
    /// <inheritdoc cref="FindSilent"/>
    public static ImmutableArray<SilentWorker> FindSuspect(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs) =>
        Find(
            snapshot,
            nowUnixMs,
            listeningSinceUnixMs,
            snapshot.Settings.GetSuspectAfterMs(),
            worker => worker is { IsServing: true, IsSuspect: false });

    /// <summary>
    /// Finds the workers whose last heartbeat is older than the down timeout, unless they are already down or in
    /// maintenance.
    /// </summary>
    /// <inheritdoc cref="FindSilent"/>
    public static ImmutableArray<SilentWorker> FindDown(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs)
    {
        var (shortMs, longMs) = (DownTimeout.GetShortMs(snapshot), snapshot.Settings.EffectiveDownAfterMs);
        var down = FindWithTimeout(longMs);
        return shortMs == longMs ? down : [.. down.Concat(FindWithTimeout(shortMs)).OrderBy(each => each.WorkerId)];

        ImmutableArray<SilentWorker> FindWithTimeout(long timeoutMs) => Find(
            snapshot,
            nowUnixMs,
            listeningSinceUnixMs,
            timeoutMs,
            worker => !worker.IsDown
                && nowUnixMs >= worker.MaintenanceUntilUnixMs
                && DownTimeout.GetMs(snapshot, worker) == timeoutMs);
    }

    /// <summary>
    /// Finds the workers that can be removed from the worker list. The leader only needs to have been listening for the
    /// unhealthy timeout, which is long enough to hear from every live worker. A longer wait is unnecessary, because
    /// these workers are already down and forgetting a worker is harmless.
    /// </summary>
    /// <inheritdoc cref="FindSilent"/>
    public static ImmutableArray<SilentWorker> FindForgettable(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs) =>
        Find(
            snapshot,
            nowUnixMs,
            listeningSinceUnixMs,
            snapshot.Settings.UnhealthyAfterMs,
            worker => CanBeForgotten(worker, nowUnixMs, snapshot.Settings));

    /// <summary>Whether a worker no longer needs to be listed at the given time.</summary>
    internal static bool CanBeForgotten(Worker worker, long unixMs, ClusterSettings settings)
    {
        // A decommission retires only listed workers.
        if (!worker.IsDown || !worker.Shards.IsEmpty || worker.IsDecommissioning == true)
        {
            return false;
        }

        var silenceMs = unixMs - worker.LastHeartbeatUnixMs;
        return worker.IsRetired || silenceMs >= settings.EffectiveForgottenAfterMs;
    }

    private static ImmutableArray<SilentWorker> Find(
        PlacementSnapshot snapshot, long nowUnixMs, long listeningSinceUnixMs, long timeoutMs, Func<Worker, bool> isCandidate)
    {
        var cutoffUnixMs = nowUnixMs - timeoutMs;
        var restoredUnixMs = snapshot.Freeze is { EpochsRaisedBy: not null } freeze ? freeze.SinceUnixMs : 0;
        var hasListenedLongEnough = Math.Max(listeningSinceUnixMs, restoredUnixMs) <= cutoffUnixMs;
        if (!hasListenedLongEnough)
        {
            return [];
        }

        ImmutableArray<SilentWorker>.Builder? silent = null;
        foreach (var (id, worker) in snapshot.Workers)
        {
            // A retired worker's heartbeats are rejected, so it counts as silent however recent its last one is.
            var isSilent = worker.LastHeartbeatUnixMs <= cutoffUnixMs || worker.IsRetired;
            if (isSilent && isCandidate(worker))
            {
                silent ??= ImmutableArray.CreateBuilder<SilentWorker>();
                silent.Add(new SilentWorker(id, worker.LastHeartbeatUnixMs));
            }
        }

        return silent?.ToImmutable() ?? [];
    }
}
