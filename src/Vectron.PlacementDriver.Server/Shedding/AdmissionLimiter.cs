using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>
/// Under sustained overload, limits how many calls of one kind are in flight. The expected latency of a new call is the
/// number in flight divided by the number finished per second (Little's law). Shedding starts once that latency has
/// been too high for half a second, so short bursts of any size are admitted. Shedding stops after half a second
/// without a refusal. This follows CoDel (RFC 8289).
/// </summary>
/// <remarks>
/// The limiter measures only when a call ends, so it costs nothing while idle. If no call ends, as during an election,
/// it neither starts shedding nor updates its measurements.
/// </remarks>
/// <param name="callKind">The kind of calls that are limited, such as "writes". Used in messages.</param>
/// <param name="time">The clock.</param>
internal sealed class AdmissionLimiter(string callKind, TimeProvider time)
{
    /// <summary>The target for how long a call waits behind other calls.</summary>
    public static readonly TimeSpan TargetWait = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Shedding starts after this much time under overload, and stops after this much time without a refusal.
    /// </summary>
    public static readonly TimeSpan ReactionTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The limit never drops below this, however slow the calls are.</summary>
    public const int MinLimit = 512;

    private const double SmoothingFactor = 0.25;
    private const int MaxIdleWindows = 4;
    private const int NoLimit = int.MaxValue;

    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(50);

    private readonly Lock sync = new();
    private int inFlight;
    private int finishedInWindow;
    private long refusedCount;
    private long refusedCountAtWindowStart;
    private volatile int limit = NoLimit;
    private volatile EncodedStatus refusal = EncodedStatus.Of(Status.DefaultSuccess); // Replaced by UpdateLimit.
    private long windowStartTimestamp = time.GetTimestamp();
    private TimeSpan overloadDuration;
    private TimeSpan timeWithoutRefusals;
    private double completionsPerSecond;

    /// <summary>The kind of calls that are limited, such as "writes".</summary>
    public string CallKind => callKind;

    /// <summary>Calls refused so far.</summary>
    public long RefusedCount => Volatile.Read(ref refusedCount);

    /// <summary>Whether the limiter is shedding load.</summary>
    public bool IsShedding => limit != NoLimit;

    /// <summary>
    /// Returns the status with which to refuse a new call, or null if the call is admitted. Bulk calls can be retried
    /// later, so they are refused as soon as the number of calls in flight reaches half the limit.
    /// </summary>
    public EncodedStatus? FindRefusal(bool isBulk)
    {
        var currentLimit = limit;
        if (Volatile.Read(ref inFlight) < (isBulk ? currentLimit / 2 : currentLimit))
        {
            return null;
        }

        Interlocked.Increment(ref refusedCount);
        return refusal;
    }

    /// <summary>Counts a call as in flight.</summary>
    public void Enter() => Interlocked.Increment(ref inFlight);

    /// <summary>Stops counting a call that waits for something other than this node. <see cref="Enter"/> counts it again.</summary>
    public void Suspend() => Interlocked.Decrement(ref inFlight);

    /// <summary>Counts a call as finished at the given timestamp.</summary>
    public void Exit(long timestamp)
    {
        Interlocked.Decrement(ref inFlight);
        Interlocked.Increment(ref finishedInWindow);
        if (time.GetElapsedTime(Volatile.Read(ref windowStartTimestamp), timestamp) >= Window && sync.TryEnter())
        {
            try
            {
                EndWindow(timestamp);
            }
            finally
            {
                sync.Exit();
            }
        }
    }

    // Measures how fast calls finished in the window that has just ended, and starts, adjusts or stops shedding.
    private void EndWindow(long timestamp)
    {
        var windowLength = time.GetElapsedTime(windowStartTimestamp, timestamp);

        // Another thread may have ended the window just before this thread got the lock.
        if (windowLength < Window)
        {
            return;
        }

        Volatile.Write(ref windowStartTimestamp, timestamp);
        var measuredRate = Interlocked.Exchange(ref finishedInWindow, 0) / windowLength.TotalSeconds;
        var refusedInWindow = RefusedCount - refusedCountAtWindowStart;
        refusedCountAtWindowStart += refusedInWindow;
        if (windowLength > Window * MaxIdleWindows)
        {
            // The node was paused or idle, so the earlier measurements are stale.
            StopShedding();
        }
        else if (IsShedding)
        {
            completionsPerSecond += SmoothingFactor * (measuredRate - completionsPerSecond);
            timeWithoutRefusals = refusedInWindow > 0 ? TimeSpan.Zero : timeWithoutRefusals + windowLength;
            if (timeWithoutRefusals >= ReactionTime)
            {
                StopShedding();
            }
            else
            {
                UpdateLimit();
            }
        }
        else
        {
            var waiting = Volatile.Read(ref inFlight);
            var isOverloaded = waiting > Math.Max(MinLimit, measuredRate * TargetWait.TotalSeconds);
            overloadDuration = isOverloaded ? overloadDuration + windowLength : TimeSpan.Zero;
            if (overloadDuration >= ReactionTime)
            {
                completionsPerSecond = measuredRate;
                UpdateLimit();
            }
        }
    }

    private void StopShedding()
    {
        limit = NoLimit;
        overloadDuration = timeWithoutRefusals = TimeSpan.Zero;
    }

    private void UpdateLimit()
    {
        var newLimit = Math.Max(MinLimit, (int)(completionsPerSecond * TargetWait.TotalSeconds));
        refusal = EncodedStatus.Of(new Status(
            StatusCode.ResourceExhausted,
            $"{newLimit} {callKind} are in progress and this node completes {completionsPerSecond:F0} per second, "
            + $"so a new call would wait for more than {TargetWait.TotalMilliseconds:F0} ms; "
            + "try again later, or reduce the call rate"));

        // The limit comes last, so that a call which exceeds it always finds the refusal.
        limit = newLimit;
    }
}
