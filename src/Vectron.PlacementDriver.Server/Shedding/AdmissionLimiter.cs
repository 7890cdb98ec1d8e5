using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>
/// Under sustained overload, limits how many calls of one kind are in flight. The expected latency of a new call is the
/// number in flight divided by the number finished per second (Little's law). Short bursts of any size are admitted.
/// Shedding starts once that latency has been too high for half a second, and stops after half a second without a
/// refusal. This follows CoDel (RFC 8289).
/// </summary>
/// <remarks>
/// The limiter measures only when a call ends, so it costs nothing while idle. If no call ends, as during an election,
/// it neither starts shedding nor updates its measurements.
/// </remarks>
/// <param name="what">The kind of calls, for messages: "writes".</param>
/// <param name="time">The clock.</param>
internal sealed class AdmissionLimiter(string what, TimeProvider time)
{
    /// <summary>The target for how long a call waits behind other calls.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long the overload must last before shedding starts, and how long it must be over before shedding stops.
    /// </summary>
    public static readonly TimeSpan ReactionTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The limit never drops below this, however slow the calls are.</summary>
    public const int MinLimit = 512;

    private const double Smoothing = 0.25;
    private const int IdleWindows = 4;

    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(50);

    private readonly Lock sync = new();
    private int inFlight;
    private int finished;
    private long refused;
    private long refusedBefore;
    private volatile int limit = int.MaxValue;
    private volatile EncodedStatus refusal = EncodedStatus.Of(Status.DefaultSuccess);
    private long windowStartedAt = time.GetTimestamp();
    private TimeSpan overloadedFor;
    private TimeSpan timeWithoutRefusals;
    private double completionsPerSecond;

    /// <summary>The kind of calls.</summary>
    public string What => what;

    /// <summary>Calls refused so far.</summary>
    public long Refused => Volatile.Read(ref refused);

    /// <summary>Whether the limiter is shedding load.</summary>
    public bool IsShedding => limit != int.MaxValue;

    /// <summary>
    /// Returns the status with which to refuse a new call; null to admit it. Bulk operations get half the limit.
    /// </summary>
    public EncodedStatus? FindRefusal(bool isBulk)
    {
        var currentLimit = limit;
        if (Volatile.Read(ref inFlight) < (isBulk ? currentLimit / 2 : currentLimit))
        {
            return null;
        }

        Interlocked.Increment(ref refused);
        return refusal;
    }

    /// <summary>Counts a call as in flight.</summary>
    public void Enter() => Interlocked.Increment(ref inFlight);

    /// <summary>Counts a call as finished at the given timestamp.</summary>
    public void Leave(long now)
    {
        Interlocked.Decrement(ref inFlight);
        Interlocked.Increment(ref finished);
        if (time.GetElapsedTime(Volatile.Read(ref windowStartedAt), now) >= Window && sync.TryEnter())
        {
            try
            {
                EndWindow(now);
            }
            finally
            {
                sync.Exit();
            }
        }
    }

    private void EndWindow(long now)
    {
        var length = time.GetElapsedTime(windowStartedAt, now);
        if (length < Window)
        {
            return;
        }

        Volatile.Write(ref windowStartedAt, now);
        var measured = Interlocked.Exchange(ref finished, 0) / length.TotalSeconds;
        var refusedInWindow = Refused - refusedBefore;
        refusedBefore += refusedInWindow;
        if (length > Window * IdleWindows)
        {
            // The node was paused or idle, so the earlier measurements are stale.
            StopShedding();
        }
        else if (IsShedding)
        {
            completionsPerSecond += Smoothing * (measured - completionsPerSecond);
            timeWithoutRefusals = refusedInWindow > 0 ? TimeSpan.Zero : timeWithoutRefusals + length;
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
            overloadedFor = waiting > Math.Max(MinLimit, measured * LongestWait.TotalSeconds) ? overloadedFor + length : TimeSpan.Zero;
            if (overloadedFor >= ReactionTime)
            {
                completionsPerSecond = measured;
                UpdateLimit();
            }
        }
    }

    private void StopShedding()
    {
        limit = int.MaxValue;
        overloadedFor = timeWithoutRefusals = TimeSpan.Zero;
    }

    private void UpdateLimit()
    {
        limit = Math.Max(MinLimit, (int)(completionsPerSecond * LongestWait.TotalSeconds));
        refusal = EncodedStatus.Of(new Status(
            StatusCode.ResourceExhausted,
            FormattableString.Invariant(
                $"{limit} {what} are in progress and this node completes {completionsPerSecond:F0} per second, so a new call would wait for more than {LongestWait.TotalMilliseconds:F0} ms; try again later, or less often")));
    }
}
