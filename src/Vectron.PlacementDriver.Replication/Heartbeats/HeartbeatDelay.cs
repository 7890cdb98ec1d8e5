namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>
/// Tracks how long the driver itself has recently held up workers' heartbeats. The leader adds that time to its
/// timeouts, so that a slow node does not make a live worker look silent. This class is thread-safe.
/// </summary>
/// <remarks>All times are by the cluster clock.</remarks>
internal sealed class HeartbeatDelay
{
    /// <summary>Shorter delays are ignored, because the timeouts allow for them.</summary>
    public const long MinMs = 3_000;

    /// <summary>The limit ensures that even a node that stays overloaded finds dead workers in the end.</summary>
    private const long MaxMs = 60_000;

    // A delay counts until its window and the next have ended. That is longer than a worker's heartbeat interval.
    private const long WindowMs = 6_000;

    private readonly Lock sync = new();
    private long window;
    private long longestInWindowMs;
    private long longestInPreviousWindowMs;

    // The latest series of refusals. A pause of a whole window ends a series.
    private long firstRefusalUnixMs;
    private long lastRefusalUnixMs;

    // When the leadership check that heartbeats are waiting for began; null if none is running.
    private long? checkStartUnixMs;

    /// <summary>Records a delay that has just ended, or that a follower has reported.</summary>
    public void Record(long delayMs, long nowUnixMs)
    {
        lock (sync)
        {
            AdvanceWindow(nowUnixMs);
            longestInWindowMs = Math.Max(longestInWindowMs, delayMs);
        }
    }

    /// <summary>Records a refused heartbeat. Its worker may have been refused since the series began.</summary>
    public void RecordRefusal(long nowUnixMs)
    {
        lock (sync)
        {
            if (nowUnixMs - lastRefusalUnixMs >= WindowMs)
            {
                firstRefusalUnixMs = nowUnixMs;
            }

            lastRefusalUnixMs = nowUnixMs;
            var nextAttemptUnixMs = nowUnixMs + WindowMs;
            Record(nextAttemptUnixMs - firstRefusalUnixMs, nowUnixMs);
        }
    }

    /// <summary>Counts the time from now on as a delay, until <see cref="EndCheck"/>. Checks never overlap.</summary>
    public void BeginCheck(long nowUnixMs)
    {
        lock (sync)
        {
            checkStartUnixMs = nowUnixMs;
        }
    }

    public void EndCheck(long nowUnixMs)
    {
        lock (sync)
        {
            Record(GetCheckDurationMs(nowUnixMs), nowUnixMs);
            checkStartUnixMs = null;
        }
    }

    /// <summary>The longest recent delay; 0 if there was none of <see cref="MinMs"/>.</summary>
    public long GetRecentMs(long nowUnixMs)
    {
        lock (sync)
        {
            AdvanceWindow(nowUnixMs);
            var longestEndedMs = Math.Max(longestInWindowMs, longestInPreviousWindowMs);
            var longestMs = Math.Max(longestEndedMs, GetCheckDurationMs(nowUnixMs));
            return longestMs < MinMs ? 0 : Math.Min(longestMs, MaxMs);
        }
    }

    private long GetCheckDurationMs(long nowUnixMs) => checkStartUnixMs is { } start ? nowUnixMs - start : 0;

    private void AdvanceWindow(long nowUnixMs)
    {
        var currentWindow = nowUnixMs / WindowMs;
        if (currentWindow <= window)
        {
            return;
        }

        longestInPreviousWindowMs = currentWindow == window + 1 ? longestInWindowMs : 0;
        longestInWindowMs = 0;
        window = currentWindow;
    }
}
