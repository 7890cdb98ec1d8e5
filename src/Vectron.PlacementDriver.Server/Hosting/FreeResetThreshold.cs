namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Finds the calls on an HTTP/2 connection that have occupied their stream slot for a while. A client may reset those
/// calls without spending its <see cref="FrameBudget"/>.
/// </summary>
/// <remarks>
/// Calls need no stored start times, because stream ids only grow (RFC 9113, section 5.1.1). If the newest id was 41 at
/// a checkpoint, then 20 ms later, all streams up to 41 are at least 20 ms old.
/// </remarks>
internal sealed class FreeResetThreshold(TimeProvider time)
{
    private static readonly TimeSpan MinAge = TimeSpan.FromMilliseconds(20);

    private int checkpointStreamId;
    private long checkpointTimestamp = time.GetTimestamp();
    private int maxFreeStreamId;

    /// <summary>Records the newest stream id, and returns the highest stream id that may be reset for free.</summary>
    public int Update(int newestStreamId)
    {
        if (time.GetElapsedTime(checkpointTimestamp) >= MinAge)
        {
            maxFreeStreamId = checkpointStreamId;
            checkpointStreamId = newestStreamId;
            checkpointTimestamp = time.GetTimestamp();
        }

        return maxFreeStreamId;
    }
}
