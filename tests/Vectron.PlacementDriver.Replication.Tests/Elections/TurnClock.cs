using System.Collections.Concurrent;

namespace Vectron.PlacementDriver.Replication.Tests.Elections;

/// <summary>The system's clock, except that a follower's wait for its turn ends only when the test says so.</summary>
internal sealed class TurnClock(TimeSpan heartbeatInterval) : TimeProvider
{
    private readonly ConcurrentQueue<(int Turn, Action End)> waits = new();

    /// <summary>Whether waits are held. While a cluster starts, other delays may have the same lengths.</summary>
    public bool IsHolding { get; set; }

    /// <summary>The turn for which the node waits, counted from 0; null if it does not wait.</summary>
    public int? Turn => waits.TryPeek(out var wait) ? wait.Turn : null;

    public void EndWait()
    {
        waits.TryDequeue(out var wait).Should().BeTrue();
        wait.End();
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var (turn, remainder) = Math.DivRem(dueTime.Ticks, heartbeatInterval.Ticks);
        if (!IsHolding || remainder != heartbeatInterval.Ticks / 5)
        {
            return base.CreateTimer(callback, state, dueTime, period);
        }

        waits.Enqueue(((int)turn, () => callback(state)));
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
    }
}
