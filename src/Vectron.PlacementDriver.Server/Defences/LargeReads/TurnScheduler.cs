using Vectron.PlacementDriver.Server.Defences.Shedding;

namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// Hands out turns for costly work, so that it takes a bounded share of the processor and the memory. Methods share the
/// time equally. Within a method, addresses take turns, and so do the connections of an address.
/// </summary>
internal sealed class TurnScheduler : IDisposable
{
    /// <summary>No turn begins while answers of this total size are on their way to their readers.</summary>
    public const long MaxSendingBytes = 16 << 20;

    // After a quiet time, work runs without a rest until it is this far ahead of its share.
    private static readonly TimeSpan MaxBurst = TimeSpan.FromSeconds(2);

    // Operators must not wait much longer than the work that is ahead of them takes.
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinRest = TimeSpan.FromMilliseconds(1);

    // A turn runs on the thread that has ended the one before. After this much work, the next goes to the end of the
    // thread pool's queue, behind heartbeats and routes. Doing so for each turn would starve lists on a busy node.
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(10);

    private readonly double cores;
    private readonly TimeProvider time;
    private readonly long startTimestamp;
    private readonly ITimer restTimer;

    private readonly Lock sync = new();
    private readonly Dictionary<string, Lane> lanesByMethod = [];
    private int freeTurns;
    private long sendingBytes;
    private TimeSpan usedOfSlice;

    // No turn begins before this time. It is in the past while the work stays within its share.
    private TimeSpan restUntil = -MaxBurst;

    // What the method of the latest turn had used. A method that was idle starts from here, and so saves nothing up.
    private TimeSpan usedByLatestMethod;

    /// <param name="cores">The processor time that the turns may use in the long run, in cores.</param>
    /// <param name="time">The clock.</param>
    public TurnScheduler(double cores, TimeProvider time)
    {
        this.cores = cores;
        this.time = time;
        freeTurns = (int)Math.Ceiling(cores);
        startTimestamp = time.GetTimestamp();
        restTimer = time.CreateTimer(_ => AddSendingBytes(0), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The number of queued callers, including those that have gone and were not yet passed over.</summary>
    public int WaitingCount { get; private set; }

    /// <summary>Whether less than <see cref="MaxSendingBytes"/> is on its way to readers.</summary>
    public bool HasRoomToSend => Volatile.Read(ref sendingBytes) < MaxSendingBytes;

    private TimeSpan Now => time.GetElapsedTime(startTimestamp);

    /// <summary>Waits for a turn, which the caller must <see cref="End">end</see> before it waits again.</summary>
    /// <exception cref="OperationCanceledException">The caller has gone, and holds no turn.</exception>
    public async ValueTask<GrantedTurn> WaitAsync(
        string method, ClientConnection connection, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(waiter, method, connection);
        if (!waiter.Task.IsCompleted)
        {
            await using (cancellationToken.UnsafeRegister((_, token) => waiter.TrySetCanceled(token), state: null))
            {
                await waiter.Task;
            }
        }

        if (TryStartNewSlice())
        {
            await Task.Yield();
        }

        return new GrantedTurn(method, Now);
    }

    /// <summary>Ends a turn, and returns its cost.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="laterCost">The processor time that sending the turn's result will take.</param>
    public TimeSpan End(GrantedTurn turn, TimeSpan laterCost = default)
    {
        lock (sync)
        {
            var now = Now;
            var cost = now - turn.Start + laterCost;
            lanesByMethod[turn.Method].Used += cost;
            restUntil = Min(Max(restUntil, turn.Start - MaxBurst) + (cost / cores), now + MaxRest);
            usedOfSlice += cost;
            freeTurns++;
            GrantTurns();
            return cost;
        }
    }

    /// <summary>Counts bytes as being on their way to a reader, or stops counting them if they are negative.</summary>
    public void AddSendingBytes(long bytes)
    {
        lock (sync)
        {
            sendingBytes += bytes;
            GrantTurns();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => restTimer.Dispose();

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private bool TryStartNewSlice()
    {
        lock (sync)
        {
            if (usedOfSlice < TimeSlice)
            {
                return false;
            }

            usedOfSlice = TimeSpan.Zero;
            return true;
        }
    }

    private void Enqueue(TaskCompletionSource waiter, string method, ClientConnection connection)
    {
        lock (sync)
        {
            if (!lanesByMethod.TryGetValue(method, out var lane))
            {
                lane = new Lane();
                lanesByMethod.Add(method, lane);
            }

            lane.Used = Max(lane.Used, usedByLatestMethod);
            lane.Waiters.Enqueue(waiter, connection.Address, connection);
            WaitingCount++;
            GrantTurns();
        }
    }

    private void GrantTurns()
    {
        while (freeTurns > 0 && WaitingCount > 0 && HasRoomToSend)
        {
            var rest = restUntil - Now;
            if (rest > TimeSpan.Zero)
            {
                restTimer.Change(Max(rest, MinRest), Timeout.InfiniteTimeSpan);
                return;
            }

            var lane = lanesByMethod.Values.Where(lane => !lane.Waiters.IsEmpty).MinBy(lane => lane.Used)!;
            WaitingCount--;
            var isStillWaiting = lane.Waiters.Dequeue().TrySetResult();
            if (isStillWaiting)
            {
                usedByLatestMethod = lane.Used;
                freeTurns--;
            }
        }
    }

    /// <summary>The right to compute.</summary>
    /// <param name="Method">The method that is charged.</param>
    /// <param name="Start">When the turn began, by the scheduler's clock.</param>
    public readonly record struct GrantedTurn(string Method, TimeSpan Start);

    private sealed class Lane
    {
        public FairQueue<TaskCompletionSource> Waiters { get; } = new();

        public TimeSpan Used { get; set; }
    }
}
