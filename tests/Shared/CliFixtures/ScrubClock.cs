namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>
/// A clock for scrubs that do not depend on the machine's speed. Waits of under a second pass at once, and longer ones
/// never, so no search counts as slow. Its timestamp moves only when a test skips time.
/// </summary>
internal sealed class ScrubClock : TimeProvider
{
    private long ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public void Skip(TimeSpan duration) => Interlocked.Add(ref ticks, duration.Ticks);

    public override long GetTimestamp() => Volatile.Read(ref ticks);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, dueTime.TotalSeconds < 1 ? TimeSpan.Zero : Timeout.InfiniteTimeSpan, period);
}
