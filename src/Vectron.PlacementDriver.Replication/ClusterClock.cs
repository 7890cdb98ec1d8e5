namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The clock that a leader uses for the timestamps of log entries. It is normally the wall clock. If the replicated
/// state has a later time, this clock continues from that time instead. The clock therefore never goes backwards, and
/// keeps running when the wall clock is set back.
/// </summary>
/// <remarks>
/// While this clock is ahead of the wall clock, it runs 10% slower until the wall clock catches up. Timeouts then take
/// longer, and none expires early. This class is thread-safe.
/// </remarks>
/// <param name="time">The wall clock and the monotonic clock.</param>
/// <param name="getStateUnixMs">Returns the time of this node's applied state, in Unix milliseconds.</param>
internal sealed class ClusterClock(TimeProvider time, Func<long> getStateUnixMs)
{
    private const int SlowdownDivisor = 10;

    private readonly Lock sync = new();

    // The previous reading of this clock, and the monotonic timestamp at which it was taken. NowUnixMs updates both.
    private long lastTicks = DateTimeOffset.UnixEpoch.Ticks;
    private long lastTimestamp = time.GetTimestamp();

    /// <summary>
    /// The current time in Unix milliseconds. It is never less than a previous value or the state's time.
    /// </summary>
    public long NowUnixMs
    {
        get
        {
            lock (sync)
            {
                var timestamp = time.GetTimestamp();
                var elapsedTicks = time.GetElapsedTime(lastTimestamp, timestamp).Ticks;

                var slowdownTicks = elapsedTicks / SlowdownDivisor;
                var slowedClockTicks = lastTicks + elapsedTicks - slowdownTicks;
                var stateTicks = ToTicks(getStateUnixMs());
                var wallClockTicks = time.GetUtcNow().UtcTicks;

                lastTicks = Math.Max(Math.Max(wallClockTicks, slowedClockTicks), stateTicks);
                lastTimestamp = timestamp;
                return ToUnixMs(lastTicks);
            }
        }
    }

    private static long ToTicks(long unixMs) =>
        DateTimeOffset.UnixEpoch.Ticks + (unixMs * TimeSpan.TicksPerMillisecond);

    private static long ToUnixMs(long ticks) => (ticks - DateTimeOffset.UnixEpoch.Ticks) / TimeSpan.TicksPerMillisecond;
}
