namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>The clock of one process. It follows virtual time, and its wall clock may be skewed.</summary>
internal sealed class SimulatedTimeProvider(EventLoop loop, SimulatedProcess? process) : TimeProvider
{
    private static readonly DateTimeOffset StartTime = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    /// <summary>The wall clock's offset from the correct time.</summary>
    public TimeSpan WallClockSkew { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => loop.NowTicks;

    public override DateTimeOffset GetUtcNow() => StartTime + TimeSpan.FromTicks(loop.NowTicks) + WallClockSkew;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(loop, process, callback, state);
        _ = timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(EventLoop loop, SimulatedProcess? process, TimerCallback callback, object? state) : ITimer
    {
        private SimulatedEvent? nextTick;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            nextTick?.Cancel();
            nextTick = dueTime == Timeout.InfiniteTimeSpan ? null : loop.Schedule(dueTime, process, "timer", 0, () =>
            {
                callback(state);
                if (period != Timeout.InfiniteTimeSpan && period > TimeSpan.Zero)
                {
                    _ = Change(period, period);
                }
            });
            return true;
        }

        public void Dispose() => nextTick?.Cancel();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
