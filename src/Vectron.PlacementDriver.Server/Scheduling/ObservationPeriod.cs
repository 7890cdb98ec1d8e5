using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Tracks how long this leader has been able to receive heartbeats without interruption. Only silence within that
/// period counts against a worker. The period starts when the node becomes the leader, and restarts after a process
/// pause or a jump of the cluster clock.
/// </summary>
internal sealed class ObservationPeriod(IReplicationHost replication, TimeProvider time)
{
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxDrift = TimeSpan.FromSeconds(1);

    private long term;
    private long lastCheck;

    /// <summary>The cluster's time at the last check, Unix milliseconds.</summary>
    public long NowUnixMs { get; private set; }

    /// <summary>When the current period began, in Unix milliseconds.</summary>
    public long SinceUnixMs { get; private set; }

    /// <summary>Checks for a pause or a clock jump, at most once per <paramref name="period"/>.</summary>
    /// <returns>False if this node is not the leader, or if the next check is not due yet.</returns>
    public bool TryCheck(TimeSpan period)
    {
        var status = replication.Status;
        if (status.Role != RaftRole.Leader)
        {
            term = 0;
            return false;
        }

        var elapsed = time.GetElapsedTime(lastCheck);
        if (term == status.Term && elapsed < period)
        {
            return false;
        }

        var now = replication.NowUnixMs;
        if (term != status.Term || elapsed > MaxGap || (TimeSpan.FromMilliseconds(now - NowUnixMs) - elapsed).Duration() > MaxDrift)
        {
            SinceUnixMs = now;
        }

        (term, lastCheck, NowUnixMs) = (status.Term, time.GetTimestamp(), now);
        return true;
    }
}
