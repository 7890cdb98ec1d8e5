namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>Decides how long a read or a write waits for a leader.</summary>
internal static class LeaderWait
{
    /// <summary>How long a call waits for a leader before it fails.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(5);

    // A call stops waiting for a leader this long before the caller's deadline, so that the response arrives in time.
    // Otherwise the caller would never learn why the call failed.
    private static readonly TimeSpan ResponseMargin = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether a caller must give up waiting for a leader.</summary>
    /// <remarks>
    /// For example, a call with a timeout of 30 s gives up after 5 s, a call with 2 s after 1.75 s, and a call with
    /// 200 ms after 100 ms.
    /// </remarks>
    /// <param name="startTimestamp">When the wait began, as a timestamp of <paramref name="time"/>.</param>
    /// <param name="deadline">The UTC time at which the caller stops waiting.</param>
    /// <param name="time">The clock.</param>
    public static bool HasExpired(long startTimestamp, DateTime deadline, TimeProvider time)
    {
        var waited = time.GetElapsedTime(startTimestamp);
        if (waited > MaxDuration)
        {
            return true;
        }

        var remaining = deadline - time.GetUtcNow().UtcDateTime;
        if (remaining >= ResponseMargin)
        {
            return false;
        }

        // The margin must not use up a short timeout, so a caller waits for at least half of its timeout.
        var hasUsedHalfOfTimeout = waited >= remaining;
        return hasUsedHalfOfTimeout;
    }
}
