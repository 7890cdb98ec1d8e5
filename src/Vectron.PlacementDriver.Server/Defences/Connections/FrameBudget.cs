namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Limits how many control frames (all frames except call headers and bodies) an HTTP/2 client may send. The budget has
/// a rate per second and a burst size. The connection earns extra frames for each answered call, and for the bytes sent
/// to the client, because the client acknowledges those bytes with window updates. Any thread may add to the budget,
/// but only the code that reads from the connection may spend it.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="isGateway">Whether the client has presented a gateway's certificate.</param>
internal sealed class FrameBudget(TimeProvider time, bool isGateway = false)
{
    /// <summary>The base rate: frames allowed per second on a connection that makes no calls.</summary>
    public const int FramesPerSecond = 500;

    /// <summary>The largest burst of frames.</summary>
    public const int MaxBurstFrames = 1_000;

    /// <summary>
    /// The cost of an <em>early reset</em>, which cancels a call soon after it began. It wastes the work done for the
    /// call, and frees a stream slot, so a client could use early resets to start any number of calls.
    /// </summary>
    public const int FramesChargedPerEarlyReset = 4;

    // Well-behaved clients also reset each call whose deadline passes, and hundreds at once when this node stalls. So
    // each answered call prepays one early reset, up to this number.
    private const int MaxPrepaidResets = 5_000;

    // Covers two window updates, a ping acknowledgement and one spare frame.
    private const int FramesEarnedPerAnsweredCall = 4;

    // Clients send at most one window update per 8 KiB received (an eighth of the 64 KiB window). Earning one frame per
    // 4 KiB allows twice that rate.
    private const int SentBytesPerEarnedFrame = 4_096;

    // No well-behaved client exceeds its budget by this many frames.
    private const int MaxExcessFrames = 500;

    // The totals since the connection began. Any thread adds to them.
    private long answeredCallCount;
    private long sentByteCount;

    // The sent bytes that Refill has already turned into frames.
    private long creditedByteCount;

    // The answered calls that Refill has already turned into frames and prepaid resets.
    private long creditedCallCount;

    // The number of early resets that the client can still send without being charged.
    private long prepaidResets;

    // The frames that were left at the last refill; negative if the client has exceeded its budget.
    private double balance = MaxBurstFrames;
    private long lastRefillTimestamp = time.GetTimestamp();

    // The frames beyond the budget since it was last full. They add up over several reads, because a read through TLS
    // returns only 4 KiB, and the pause after it pays off its debt.
    private double excessFrames;

    /// <summary>Whether the client has exceeded its budget by far.</summary>
    public bool IsFlooded => excessFrames > MaxExcessFrames;

    /// <summary>The number of answered calls.</summary>
    public long AnsweredCallCount => Interlocked.Read(ref answeredCallCount);

    /// <summary>Counts an answered call.</summary>
    public void RecordAnsweredCall() => Interlocked.Increment(ref answeredCallCount);

    /// <summary>Counts a new call. On a gateway's connection, it earns as much as an answered call.</summary>
    /// <remarks>
    /// A gateway passes on the cancellations of all its clients, and its proxy sends them over one connection. Closing
    /// that connection would fail everybody's calls. The gateway's rate limit bounds the work instead.
    /// </remarks>
    public void RecordStartedCall()
    {
        if (isGateway)
        {
            RecordAnsweredCall();
        }
    }

    /// <summary>Counts bytes sent to the client.</summary>
    public void RecordSentBytes(int bytes) => Interlocked.Add(ref sentByteCount, bytes);

    /// <summary>Charges the budget for received frames.</summary>
    /// <param name="controlFrames">The number of control frames, not counting resets.</param>
    /// <param name="earlyResets">The number of early resets.</param>
    /// <returns>How long to wait before reading more; zero if the connection is within its budget.</returns>
    public TimeSpan Spend(int controlFrames, int earlyResets)
    {
        if (controlFrames == 0 && earlyResets == 0)
        {
            return TimeSpan.Zero;
        }

        Refill();
        var coveredResets = Math.Min(earlyResets, prepaidResets);
        prepaidResets -= coveredResets;
        var chargedResets = earlyResets - coveredResets;
        var chargedFrames = controlFrames + (chargedResets * FramesChargedPerEarlyReset);
        balance -= chargedFrames;
        if (balance >= 0)
        {
            return TimeSpan.Zero;
        }

        var owedFrames = -balance;
        excessFrames += Math.Min(chargedFrames, owedFrames);
        return TimeSpan.FromSeconds(owedFrames / FramesPerSecond);
    }

    // Adds the frames and prepaid resets that the connection has earned since the last refill.
    private void Refill()
    {
        var newCallCount = AnsweredCallCount - creditedCallCount;
        creditedCallCount += newCallCount;
        prepaidResets = Math.Min(MaxPrepaidResets, prepaidResets + newCallCount);
        var framesForCalls = newCallCount * FramesEarnedPerAnsweredCall;

        var now = time.GetTimestamp();
        var framesForTime = time.GetElapsedTime(lastRefillTimestamp, now).TotalSeconds * FramesPerSecond;
        lastRefillTimestamp = now;

        // Bytes that do not earn a whole frame stay for the next refill.
        var framesForBytes = (Interlocked.Read(ref sentByteCount) - creditedByteCount) / SentBytesPerEarnedFrame;
        creditedByteCount += framesForBytes * SentBytesPerEarnedFrame;

        balance = Math.Min(MaxBurstFrames, balance + framesForTime + framesForBytes + framesForCalls);
        if (balance >= MaxBurstFrames)
        {
            excessFrames = 0;
        }
    }
}
