namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Keeps the cluster clock running between log entries. It uses this node's monotonic clock, so the nodes' wall clocks
/// need not agree.
/// </summary>
internal sealed class RunningClusterClock(TimeProvider time)
{
    private readonly long originTimestamp = time.GetTimestamp();
    private long originUnixMs;

    /// <summary>The time that was last set, plus the time that has passed since.</summary>
    public long NowUnixMs => Volatile.Read(ref originUnixMs) + ElapsedMs;

    private long ElapsedMs => (long)time.GetElapsedTime(originTimestamp).TotalMilliseconds;

    /// <summary>
    /// Adopts the time of a new state, even if it is before <see cref="NowUnixMs"/>. This clock can get ahead, because
    /// the cluster clock runs 10% slower for a while after the leader's wall clock was set back.
    /// </summary>
    public void Set(long clusterUnixMs) => Volatile.Write(ref originUnixMs, clusterUnixMs - ElapsedMs);
}
