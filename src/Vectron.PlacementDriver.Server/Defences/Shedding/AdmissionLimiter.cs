using Grpc.Core;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>
/// Under sustained overload, limits how many calls of one kind are in flight, so that a new call waits about 100 ms. If
/// 20,000 calls finish per second, the limit is 2,000. The limiter is <em>shedding</em> while it has a limit. As in
/// CoDel (RFC 8289), short bursts of any size are admitted.
/// </summary>
/// <remarks>
/// The rate is measured in windows of at least 50 ms. Only a finishing call ends a window, so the limiter costs nothing
/// while idle. If no call finishes, as during an election, it neither starts shedding nor updates its measurements.
/// When a window ends after more than 200 ms, its rate is ignored and any shedding stops.
/// <para>
/// On a <em>busy</em> node, calls wait for the processor and so delay all others, whereas waiting for a distant leader
/// delays nobody. So a busy node halves the wait, and allows windows of a second, because reads finish in waves.
/// </para>
/// </remarks>
/// <param name="callKind">The kind of calls that are limited, such as "writes". Used in messages.</param>
/// <param name="time">The clock.</param>
/// <param name="getProcessorTime">The processor time that the node has used per core; null if it is never busy.</param>
internal sealed class AdmissionLimiter(string callKind, TimeProvider time, Func<TimeSpan>? getProcessorTime = null)
{
    /// <summary>The target for how long a call waits behind other calls.</summary>
    public static readonly TimeSpan TargetWait = TimeSpan.FromMilliseconds(100);

    /// <summary>The limit never drops below this, however slow the calls are.</summary>
    public const int MinLimit = 512;

    private const double SmoothingFactor = 0.25;
    private const double BusyShareOfProcessor = 0.35;
    private const int NoLimit = int.MaxValue;

    private static readonly TimeSpan OverloadBeforeShedding = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TimeWithoutRefusalsBeforeStop = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinWindowLength = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxWindowLength = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxBusyWindowLength = TimeSpan.FromSeconds(1);

    // Held by the thread that ends a measurement window.
    private readonly Lock sync = new();

    // Any call changes these counters, without the lock.
    private int inFlight;
    private int peakInFlight;
    private int busyConnections;
    private int finishedInWindow;
    private long refusedCount;

    // Any call reads these fields, but only the holder of the lock changes them.
    private volatile int limit = NoLimit;
    private volatile EncodedStatus refusal = EncodedStatus.Of(Status.DefaultSuccess); // Unused until a limit is set.
    private long windowStartTimestamp = time.GetTimestamp();

    // Only the holder of the lock uses these measurements.
    private long refusedCountAtWindowStart;
    private TimeSpan overloadDuration;
    private TimeSpan timeWithoutRefusals;
    private double completionsPerSecond;
    private TimeSpan processorTimeAtWindowStart;
    private bool isBusy;

    /// <summary>The kind of calls that are limited, such as "writes".</summary>
    public string CallKind => callKind;

    /// <summary>Calls refused so far.</summary>
    public long RefusedCount => Volatile.Read(ref refusedCount);

    /// <summary>Whether the limiter is shedding load.</summary>
    public bool IsShedding => limit != NoLimit;

    /// <summary>An equal part of the limit for each connection that has calls in flight.</summary>
    public int FairShare => limit / Math.Max(1, Volatile.Read(ref busyConnections));

    private TimeSpan AllowedWait => isBusy ? TargetWait / 2 : TargetWait;

    /// <summary>
    /// Counts a refusal and returns its status if too many calls are in flight. Otherwise returns null; the admitted
    /// call counts only after <see cref="Enter"/>. Bulk calls can be retried later, so their limit is half as high.
    /// </summary>
    public EncodedStatus? RefuseIfOverLimit(bool isBulk)
    {
        var limitForCall = isBulk ? limit / 2 : limit;
        if (Volatile.Read(ref inFlight) < limitForCall)
        {
            return null;
        }

        Interlocked.Increment(ref refusedCount);
        return refusal;
    }

    /// <summary>Counts a call as in flight: when it starts, and again after <see cref="Suspend"/>.</summary>
    /// <param name="connection">The counter of the call's connection, if it has one.</param>
    public void Enter(CallCounter? connection = null)
    {
        // A race may lose a peak, which the next call then sets.
        var count = Interlocked.Increment(ref inFlight);
        if (count > peakInFlight)
        {
            peakInFlight = count;
        }

        if (connection?.Increment() == 1)
        {
            Interlocked.Increment(ref busyConnections);
        }
    }

    /// <summary>Stops counting a call that waits for workers or for a turn, and so delays no other call.</summary>
    public void Suspend(CallCounter? connection)
    {
        Interlocked.Decrement(ref inFlight);
        if (connection?.Decrement() == 0)
        {
            Interlocked.Decrement(ref busyConnections);
        }
    }

    /// <summary>Counts a call as finished at the given timestamp.</summary>
    public void Exit(long timestamp, CallCounter? connection = null)
    {
        Suspend(connection);
        Interlocked.Increment(ref finishedInWindow);
        var windowLength = time.GetElapsedTime(Volatile.Read(ref windowStartTimestamp), timestamp);
        if (windowLength < MinWindowLength)
        {
            return;
        }

        if (!sync.TryEnter())
        {
            // Another thread is already ending the window.
            return;
        }

        try
        {
            EndWindow(timestamp);
        }
        finally
        {
            sync.Exit();
        }
    }

    // Measures how fast calls finished in the window that has just ended, and starts, adjusts or stops shedding.
    private void EndWindow(long timestamp)
    {
        var windowLength = time.GetElapsedTime(windowStartTimestamp, timestamp);

        // Another thread may have ended the window just before this thread got the lock.
        if (windowLength < MinWindowLength)
        {
            return;
        }

        Volatile.Write(ref windowStartTimestamp, timestamp);
        var finishedCount = Interlocked.Exchange(ref finishedInWindow, 0);
        var peak = Interlocked.Exchange(ref peakInFlight, Volatile.Read(ref inFlight));
        var measuredRate = finishedCount / windowLength.TotalSeconds;
        var refusedInWindow = RefusedCount - refusedCountAtWindowStart;
        refusedCountAtWindowStart += refusedInWindow;
        var processorTime = getProcessorTime?.Invoke() ?? TimeSpan.Zero;
        isBusy = processorTime - processorTimeAtWindowStart >= windowLength * BusyShareOfProcessor;
        processorTimeAtWindowStart = processorTime;
        if (windowLength > (isBusy ? MaxBusyWindowLength : MaxWindowLength))
        {
            // No call finished for a long time: the node was paused or idle. So the earlier measurements are stale.
            StopShedding();
        }
        else if (IsShedding)
        {
            AdjustOrStopShedding(measuredRate, windowLength, hadRefusals: refusedInWindow > 0);
        }
        else
        {
            StartSheddingIfOverloadLasts(measuredRate, windowLength, peak);
        }
    }

    private void AdjustOrStopShedding(double measuredRate, TimeSpan windowLength, bool hadRefusals)
    {
        // The rate is an exponential moving average.
        completionsPerSecond += SmoothingFactor * (measuredRate - completionsPerSecond);
        timeWithoutRefusals = hadRefusals ? TimeSpan.Zero : timeWithoutRefusals + windowLength;
        if (timeWithoutRefusals >= TimeWithoutRefusalsBeforeStop)
        {
            StopShedding();
        }
        else
        {
            ShedAtCurrentRate();
        }
    }

    private void StartSheddingIfOverloadLasts(double measuredRate, TimeSpan windowLength, int peak)
    {
        var isOverloaded = (isBusy ? peak : Volatile.Read(ref inFlight)) > ComputeLimit(measuredRate);

        // One long window is a stall, and no lasting overload.
        var countedLength = windowLength < MaxWindowLength ? windowLength : MaxWindowLength;
        overloadDuration = isOverloaded ? overloadDuration + countedLength : TimeSpan.Zero;
        if (overloadDuration >= OverloadBeforeShedding)
        {
            completionsPerSecond = measuredRate;
            ShedAtCurrentRate();
        }
    }

    private int ComputeLimit(double callsPerSecond)
    {
        var callsPerTargetWait = (int)(callsPerSecond * AllowedWait.TotalSeconds);
        return Math.Max(MinLimit, callsPerTargetWait);
    }

    private void StopShedding()
    {
        limit = NoLimit;
        overloadDuration = TimeSpan.Zero;
        timeWithoutRefusals = TimeSpan.Zero;
    }

    private void ShedAtCurrentRate()
    {
        var newLimit = ComputeLimit(completionsPerSecond);
        refusal = EncodedStatus.Of(new Status(
            StatusCode.ResourceExhausted,
            $"{newLimit} {callKind} are in progress and this node completes {completionsPerSecond:F0} per second, "
            + $"so a new call would wait for more than {AllowedWait.TotalMilliseconds:F0} ms; "
            + "try again later, or reduce the call rate"));

        // The limit comes last, so that a call which exceeds it always finds the refusal.
        limit = newLimit;
    }
}
