namespace Vectron.PlacementDriver.Server.Defences.Connections;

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

    /// <summary>The highest stream id that may be reset for free.</summary>
    public int MaxStreamId { get; private set; }

    /// <summary>Records the newest stream id, and raises <see cref="MaxStreamId"/> if enough time has passed.</summary>
    public void RecordNewestStream(int streamId)
    {
        if (time.GetElapsedTime(checkpointTimestamp) >= MinAge)
        {
            MaxStreamId = checkpointStreamId;
            checkpointStreamId = streamId;
            checkpointTimestamp = time.GetTimestamp();
        }
    }
}
