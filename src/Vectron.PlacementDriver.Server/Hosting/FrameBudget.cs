namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Limits how many control frames (all frames except call headers and bodies) an HTTP/2 client may send. The budget has
/// a rate per second and a burst size. The connection earns extra frames for each answered call, and for the bytes sent
/// to the client, because the client acknowledges those bytes with window updates. Only the connection's reader may
/// spend the budget; any thread may add to it.
/// <para>
/// A stream reset costs more than other frames. It wastes the work on its call, and frees a stream slot, so a client
/// could use resets to start any number of calls. But well-behaved clients also reset each call whose deadline passes,
/// and reset hundreds at once when this node stalls. So a connection gets one free reset for each recently answered
/// call. Resetting a call that has been running for a while is also free, because that call did occupy its stream slot.
/// </para>
/// </summary>
internal sealed class FrameBudget(TimeProvider time)
{
    /// <summary>Frames allowed per second without any calls.</summary>
    public const int PerSecond = 500;

    /// <summary>The largest burst of frames.</summary>
    public const int Burst = 1_000;

    /// <summary>The cost of a reset that is not free, in frames.</summary>
    public const int PerReset = 4;

    /// <summary>The maximum number of free resets that a connection can save up from answered calls.</summary>
    public const int MaxFreeResets = 5_000;

    // Covers two window updates, a ping acknowledgement and one spare frame.
    private const int FramesPerAnswer = 4;

    // Clients send at most one window update per 8 KiB received (an eighth of the 64 KiB window).
    private const int BytesPerFrame = 4_096;

    private static readonly TimeSpan MinAgeForFreeReset = TimeSpan.FromMilliseconds(20);

    private long earnedFrames = Burst;
    private long newFreeResets;
    private long freeResets;
    private long sentBytes;
    private double balance;
    private long answers;
    private long lastRefillAt = time.GetTimestamp();
    private int checkpointStreamId;
    private int oldStreamId;
    private long checkpointAt = time.GetTimestamp();

    /// <summary>The number of answered calls.</summary>
    public long Answers => Interlocked.Read(ref answers);

    /// <summary>Counts an answered call.</summary>
    public void RecordAnsweredCall()
    {
        Interlocked.Increment(ref answers);
        Interlocked.Increment(ref newFreeResets);
        Interlocked.Add(ref earnedFrames, FramesPerAnswer);
    }

    /// <summary>
    /// Records the newest call of the connection. Returns the stream id of a call that is at least
    /// <see cref="MinAgeForFreeReset"/> old.
    /// </summary>
    /// <param name="stream">The call's stream id. Stream ids only grow (RFC 9113, section 5.1.1).</param>
    public int Settle(int stream)
    {
        if (time.GetElapsedTime(checkpointAt) >= MinAgeForFreeReset)
        {
            (oldStreamId, checkpointStreamId, checkpointAt) = (checkpointStreamId, stream, time.GetTimestamp());
        }

        return oldStreamId;
    }

    /// <summary>Counts bytes sent to the client.</summary>
    public void Sent(int bytes) => Interlocked.Add(ref sentBytes, bytes);

    /// <summary>Charges the budget for received frames.</summary>
    /// <param name="frames">The number of control frames, not counting resets.</param>
    /// <param name="resets">Calls that the client reset soon after they began.</param>
    /// <returns>How long to wait before reading more; zero within the budget.</returns>
    public TimeSpan Spend(int frames, int resets = 0)
    {
        if (frames == 0 && resets == 0)
        {
            return TimeSpan.Zero;
        }

        freeResets = Math.Min(MaxFreeResets, freeResets + Interlocked.Exchange(ref newFreeResets, 0));
        var free = Math.Min(resets, freeResets);
        freeResets -= free;

        var now = time.GetTimestamp();
        var refill = time.GetElapsedTime(lastRefillAt, now).TotalSeconds * PerSecond;
        lastRefillAt = now;
        var framesForBytes = Interlocked.Read(ref sentBytes) / BytesPerFrame;
        Interlocked.Add(ref sentBytes, -framesForBytes * BytesPerFrame);
        balance = Math.Min(Burst, balance + refill + framesForBytes + Interlocked.Exchange(ref earnedFrames, 0)) - frames - ((resets - free) * PerReset);
        return balance >= 0 ? TimeSpan.Zero : TimeSpan.FromSeconds(-balance / PerSecond);
    }
}
