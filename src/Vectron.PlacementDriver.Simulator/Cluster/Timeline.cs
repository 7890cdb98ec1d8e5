namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// An event queue with its own clock. The caller either waits for each event in real time or skips ahead to it. The
/// events are the same in both cases. Not thread-safe.
/// </summary>
internal sealed class Timeline : TimeProvider
{
    private readonly PriorityQueue<Action, (TimeSpan At, long Sequence)> events = new();
    private readonly DateTimeOffset start;
    private long scheduledCount;

    /// <summary>Creates a timeline that starts at the given wall-clock time.</summary>
    public Timeline(DateTimeOffset start) => this.start = start;

    /// <summary>Time since the start.</summary>
    public TimeSpan Elapsed { get; private set; }

    /// <summary>When the next event is due; null if there is none.</summary>
    public TimeSpan? NextEventTime => events.TryPeek(out _, out var due) ? due.At : null;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => start + Elapsed;

    /// <inheritdoc/>
    public override long GetTimestamp() => Elapsed.Ticks;

    /// <summary>Schedules an event. Events due at the same time run in the order in which they were scheduled.</summary>
    public void Schedule(TimeSpan delay, Action action)
    {
        var dueAt = delay > TimeSpan.Zero ? Elapsed + delay : Elapsed;
        events.Enqueue(action, (At: dueAt, Sequence: scheduledCount));
        scheduledCount++;
    }

    /// <summary>Advances the clock to the next event and runs it.</summary>
    /// <returns>False if no event is left.</returns>
    public bool RunNext()
    {
        if (!events.TryDequeue(out var action, out var due))
        {
            return false;
        }

        AdvanceTo(due.At);
        action();
        return true;
    }

    /// <summary>Runs all events due up to the given time, and advances the clock to that time.</summary>
    public void RunUntil(TimeSpan endTime)
    {
        while (NextEventTime is { } dueAt && dueAt <= endTime)
        {
            RunNext();
        }

        AdvanceTo(endTime);
    }

    private void AdvanceTo(TimeSpan time)
    {
        if (time > Elapsed)
        {
            Elapsed = time;
        }
    }
}
