namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Limits how many control frames (all frames except call headers and bodies) an HTTP/2 client may send. The budget has
/// a rate per second and a burst size. The connection earns extra frames for each answered call, and for the bytes sent
/// to the client, because the client acknowledges those bytes with window updates. Any thread may add to the budget,
/// but only the code that reads from the connection may spend it.
/// <para>
/// A stream reset costs more than other frames. It cancels a call, so the work already done for that call is wasted. It
/// also frees a stream slot, so a client could use resets to start any number of calls. But well-behaved clients also
/// reset each call whose deadline passes, and reset hundreds at once when this node stalls. So two kinds are free:
/// </para>
/// <list type="bullet">
/// <item>The reset of a call that has run for a while is never charged, because that call did occupy its slot.</item>
/// <item>For younger calls, the connection saves up one free reset for each answered call.</item>
/// </list>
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

    // Any thread adds to these two counters. Spend subtracts the bytes that it has turned into frames.
    private long answeredCallCount;
    private long sentBytes;

    // The answered calls that Spend has already turned into frames and free resets.
    private long creditedCallCount;
    private long freeResets;

    // The frames that were left at the last refill; negative if the client has exceeded its budget.
    private double balance = MaxBurstFrames;
    private long lastRefillTimestamp = time.GetTimestamp();

    // Calls have no stored start times. A checkpoint notes the newest stream id instead: if that was 41 at the
    // checkpoint, then MinAgeForFreeReset later, all streams up to 41 are old enough for a free reset.
    private int checkpointStreamId;
    private long checkpointTimestamp = time.GetTimestamp();
    private int maxFreeResetStreamId;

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

        Refill();
        var usedFreeResets = Math.Min(resets, freeResets);
        freeResets -= usedFreeResets;
        var paidResets = resets - usedFreeResets;
        balance -= frames;
        balance -= paidResets * FramesPerReset;
        if (balance >= 0)
        {
            return TimeSpan.Zero;
        }

        var owedFrames = -balance;
        return TimeSpan.FromSeconds(owedFrames / FramesPerSecond);
    }

    // Adds the frames and free resets that the connection has earned since the last refill.
    private void Refill()
    {
        var newCallCount = AnsweredCallCount - creditedCallCount;
        creditedCallCount += newCallCount;
        freeResets = Math.Min(MaxFreeResets, freeResets + newCallCount);
        var framesForCalls = newCallCount * FramesPerAnsweredCall;

        var now = time.GetTimestamp();
        var framesForTime = time.GetElapsedTime(lastRefillTimestamp, now).TotalSeconds * FramesPerSecond;
        lastRefillTimestamp = now;

        // Bytes that do not earn a whole frame stay for the next refill.
        var framesForBytes = Interlocked.Read(ref sentBytes) / SentBytesPerEarnedFrame;
        var creditedBytes = framesForBytes * SentBytesPerEarnedFrame;
        Interlocked.Add(ref sentBytes, -creditedBytes);

        balance = Math.Min(MaxBurstFrames, balance + framesForTime + framesForBytes + framesForCalls);
    }
}
