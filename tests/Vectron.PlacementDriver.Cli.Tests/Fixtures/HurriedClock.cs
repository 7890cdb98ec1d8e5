namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>A real clock whose timestamp runs six times as fast, and whose timers wait for at most 50 ms.</summary>
internal sealed class HurriedClock : TimeProvider
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(50);

    private int longPauses;

    public int LongPauses => Volatile.Read(ref longPauses);

    public override long GetTimestamp() => 6 * base.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Interlocked.Add(ref longPauses, dueTime > MaxWait ? 1 : 0);
        return base.CreateTimer(callback, state, dueTime > MaxWait ? MaxWait : dueTime, period);
    }
}
