using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Tracks the period during which this leader has been able to receive heartbeats without interruption. A worker's
/// silence is counted only within that period. The period starts when the node becomes the leader, and restarts after a
/// process pause or a jump of the cluster clock.
/// </summary>
internal sealed class ObservationPeriod(IReplicationHost replication, TimeProvider time)
{
    private static readonly TimeSpan MaxCheckGap = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxClockDrift = TimeSpan.FromSeconds(1);

    // The Raft term in which this node leads; 0 while it is not the leader.
    private long term;
    private long lastCheckTimestamp;

    /// <summary>The cluster's time at the last check, in Unix milliseconds.</summary>
    public long NowUnixMs { get; private set; }

    /// <summary>The time up to which silence counts: <see cref="NowUnixMs"/>, less the driver's own delay.</summary>
    public long HeardUntilUnixMs { get; private set; }

    /// <summary>When the current period began, in Unix milliseconds.</summary>
    public long SinceUnixMs { get; private set; }

    /// <summary>
    /// Begins a monitor's periodic check by updating <see cref="NowUnixMs"/> and <see cref="SinceUnixMs"/>. A check is
    /// due once per <paramref name="interval"/>, and at once in a new term.
    /// </summary>
    /// <returns>False if this node is not the leader, or if the next check is not due yet.</returns>
    public bool TryBeginCheck(TimeSpan interval)
    {
        var status = replication.Status;
        if (status.Role != RaftRole.Leader)
        {
            term = 0;
            return false;
        }

        var elapsed = time.GetElapsedTime(lastCheckTimestamp);
        var isNewTerm = term != status.Term;
        var isCheckDue = isNewTerm || elapsed >= interval;
        if (!isCheckDue)
        {
            return false;
        }

        var now = replication.NowUnixMs;
        var wasPaused = elapsed > MaxCheckGap;
        if (isNewTerm || wasPaused || HasClockJumped(now, elapsed))
        {
            SinceUnixMs = now;
        }

        term = status.Term;
        lastCheckTimestamp = time.GetTimestamp();
        NowUnixMs = now;
        HeardUntilUnixMs = replication.BufferedHeartbeats.GetHeardUntilUnixMs(now);
        return true;
    }

    private bool HasClockJumped(long nowUnixMs, TimeSpan elapsed)
    {
        var elapsedOnClusterClock = TimeSpan.FromMilliseconds(nowUnixMs - NowUnixMs);
        var absoluteDrift = (elapsedOnClusterClock - elapsed).Duration();
        return absoluteDrift > MaxClockDrift;
    }
}
