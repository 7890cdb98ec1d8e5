namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Limits how many control frames (all frames except call headers and bodies) an HTTP/2 client may send. The budget has
/// a rate per second and a burst size. The connection earns extra frames for each answered call, and for the bytes sent
/// to the client, because the client acknowledges those bytes with window updates. Any thread may add to the budget,
/// but only the code that reads from the connection may spend it.
/// <para>
/// A stream reset costs more than other frames. It cancels a call, so the work already done for that call is wasted. It
/// also frees a stream slot, so a client could use resets to start any number of calls. But well-behaved clients also
/// reset each call whose deadline passes, and reset hundreds at once when this node stalls. So a connection gets one
/// free reset for each recently answered call. Resetting a call that has been running for a while is also free, because
/// that call did occupy its stream slot.
/// </para>
/// </summary>
internal sealed class FrameBudget(TimeProvider time)
{
    /// <summary>The base rate: frames allowed per second on a connection that makes no calls.</summary>
    public const int FramesPerSecond = 500;

    /// <summary>The largest burst of frames.</summary>
    public const int MaxBurstFrames = 1_000;

    /// <summary>The cost of a reset that is not free, in frames.</summary>
    public const int FramesPerReset = 4;

    /// <summary>The maximum number of free resets that a connection can save up from answered calls.</summary>
    public const int MaxFreeResets = 5_000;

    // Covers two window updates, a ping acknowledgement and one spare frame.
    private const int FramesPerAnsweredCall = 4;

    // Clients send at most one window update per 8 KiB received (an eighth of the 64 KiB window). Earning one frame per
    // 4 KiB allows twice that rate.
    private const int SentBytesPerEarnedFrame = 4_096;

    private static readonly TimeSpan MinAgeForFreeReset = TimeSpan.FromMilliseconds(20);

    private long creditedCallCount;
    private long freeResets;
    private long sentBytes;
    private double balance = MaxBurstFrames;
    private long answeredCallCount;
    private long lastRefillTimestamp = time.GetTimestamp();
    private int checkpointStreamId;
    private int maxFreeResetStreamId;
    private long checkpointTimestamp = time.GetTimestamp();

    /// <summary>The number of answered calls.</summary>
    public long AnsweredCallCount => Interlocked.Read(ref answeredCallCount);

    /// <summary>Counts an answered call.</summary>
    public void RecordAnsweredCall() => Interlocked.Increment(ref answeredCallCount);

    /// <summary>
    /// Records the connection's newest stream id, and returns the highest stream id that may be reset for free. Calls up
    /// to that id are at least <see cref="MinAgeForFreeReset"/> old.
    /// </summary>
    /// <param name="newestStreamId">The newest call's stream id. Stream ids only grow (RFC 9113, section 5.1.1).</param>
    public int UpdateFreeResetThreshold(int newestStreamId)
    {
        // A checkpoint notes the newest stream id and the time. Once the checkpoint is old enough, so are all streams
        // up to its id, and a new checkpoint is taken.
        if (time.GetElapsedTime(checkpointTimestamp) >= MinAgeForFreeReset)
        {
            maxFreeResetStreamId = checkpointStreamId;
            checkpointStreamId = newestStreamId;
            checkpointTimestamp = time.GetTimestamp();
        }

        return maxFreeResetStreamId;
    }

    /// <summary>Counts bytes sent to the client.</summary>
    public void RecordSentBytes(int bytes) => Interlocked.Add(ref sentBytes, bytes);

    /// <summary>Charges the budget for received frames.</summary>
    /// <param name="frames">The number of control frames, not counting resets.</param>
    /// <param name="resets">The number of calls that the client reset soon after they began.</param>
    /// <returns>How long to wait before reading more; zero if the connection is within its budget.</returns>
    public TimeSpan Spend(int frames, int resets = 0)
    {
        if (frames == 0 && resets == 0)
        {
            return TimeSpan.Zero;
        }

        // Each call that was answered since the last charge earns one free reset.
        var newCallCount = AnsweredCallCount - creditedCallCount;
        creditedCallCount += newCallCount;
        freeResets = Math.Min(MaxFreeResets, freeResets + newCallCount);
        var usedFreeResets = Math.Min(resets, freeResets);
        freeResets -= usedFreeResets;

        // Frames are earned by elapsed time, by sent bytes and by answered calls. Leftover bytes count next time.
        var now = time.GetTimestamp();
        var refill = time.GetElapsedTime(lastRefillTimestamp, now).TotalSeconds * FramesPerSecond;
        lastRefillTimestamp = now;
        var framesForBytes = Interlocked.Read(ref sentBytes) / SentBytesPerEarnedFrame;
        Interlocked.Add(ref sentBytes, -framesForBytes * SentBytesPerEarnedFrame);
        var framesForCalls = newCallCount * FramesPerAnsweredCall;
        var available = Math.Min(MaxBurstFrames, balance + refill + framesForBytes + framesForCalls);
        var costOfResets = (resets - usedFreeResets) * FramesPerReset;
        balance = available - frames - costOfResets;
        return balance >= 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(-balance / FramesPerSecond);
    }
}
