using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Runs a simulation's events one at a time, in virtual time. The thread pool drains after each event, before the next
/// event starts. The pool must have a single thread, so that a seed always gives the same run.
/// </summary>
#pragma warning disable CA1001 // An instance holds no system resources and lives as long as the simulation.
internal sealed class EventLoop(int seed) : IThreadPoolWorkItem
{
    private const ulong FnvBasis = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    private readonly PriorityQueue<SimulatedEvent, (long Time, int TieBreaker)> events = new();
    private readonly ManualResetEventSlim loopEnded = new();
    private bool isPreempting;

    /// <summary>The only source of randomness.</summary>
    public Random Random { get; } = new(seed);

    /// <summary>The virtual time since the start of the simulation, in ticks of 100 ns.</summary>
    public long NowTicks { get; private set; }

    /// <summary>The number of events so far.</summary>
    public long EventCount { get; private set; }

    /// <summary>A hash of all events so far, in order.</summary>
    public ulong TraceHash { get; private set; } = FnvBasis;

    /// <summary>Receives a line of text for every event; may be null.</summary>
    public Action<string>? TraceWriter { get; init; }

    /// <summary>The first failure. It ends the loop.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Returns true with the given probability.</summary>
    public bool NextBool(double probability) => Random.NextDouble() < probability;

    /// <summary>Returns a random duration between two bounds, which are in milliseconds.</summary>
    public TimeSpan NextDuration(double minMs, double maxMs) => TimeSpan.FromMilliseconds(minMs + (Random.NextDouble() * (maxMs - minMs)));

    /// <summary>Schedules an event. Events with the same time run in a seeded random order.</summary>
    public SimulatedEvent Schedule(TimeSpan delay, SimulatedProcess? owner, string name, long detail, Action action)
    {
        var scheduled = new SimulatedEvent(owner, name, detail, action);
        events.Enqueue(scheduled, (NowTicks + Math.Max(0, delay.Ticks), Random.Next()));
        return scheduled;
    }

    /// <summary>Waits in virtual time, independently of any simulated process.</summary>
    public Task DelayAsync(TimeSpan delay)
    {
        var elapsed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = Schedule(delay, null, "wait", 0, elapsed.SetResult);
        return elapsed.Task;
    }

    /// <summary>Runs until no events are left or something fails. Do not call it from a pool thread.</summary>
    public void Run()
    {
        Debug.Assert(!Thread.CurrentThread.IsThreadPoolThread, "Run must not block the thread pool's only thread");
        _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        loopEnded.Wait();
    }

    /// <summary>Lets a task run in the background, and fails the simulation if it throws.</summary>
    public void RunInBackground(Task task) => _ = FailOnExceptionAsync(task);

    /// <summary>Ends the loop by discarding all pending events.</summary>
    public void Stop() => events.Clear();

    /// <summary>Ends the loop with a failure.</summary>
    public void Fail(Exception failure) => Failure ??= failure;

    /// <summary>
    /// Simulates a thread switch: with a small probability, runs the next event immediately. This happens only if that
    /// event belongs to the given process and is due within a millisecond.
    /// </summary>
    public void MaybePreempt(SimulatedProcess process)
    {
        if (isPreempting || !NextBool(0.02) || !events.TryPeek(out var next, out var priority)
            || next.Owner != process || priority.Time > NowTicks + TimeSpan.TicksPerMillisecond)
        {
            return;
        }

        isPreempting = true;
        RunEvent(events.Dequeue(), priority.Time);
        isPreempting = false;
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (ThreadPool.PendingWorkItemCount == 0)
        {
            if (Failure is not null || !events.TryDequeue(out var next, out var priority))
            {
                loopEnded.Set();
                return;
            }

            RunEvent(next, priority.Time);
        }

        // Continue after the work that is already queued.
        _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private async Task FailOnExceptionAsync(Task task)
    {
        try
        {
            await task;
        }
#pragma warning disable CA1031 // Any exception fails the simulation.
        catch (Exception failure) when (failure is not OperationCanceledException)
#pragma warning restore CA1031
        {
            Fail(failure);
        }
    }

    private void RunEvent(SimulatedEvent next, long time)
    {
        if (next.IsCancelled || next.Owner is { IsAlive: false })
        {
            return;
        }

        NowTicks = Math.Max(NowTicks, time);
        if (next.Owner?.PausedUntilTicks > NowTicks)
        {
            events.Enqueue(next, (next.Owner.PausedUntilTicks, Random.Next()));
            return;
        }

        RecordInTrace(next);
        try
        {
            next.Action();
        }
#pragma warning disable CA1031 // Any exception fails the simulation.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Fail(failure);
        }
    }

    private void RecordInTrace(SimulatedEvent next)
    {
        EventCount++;
        AddToHash((ulong)NowTicks);
        AddToHash((ulong)next.Detail);
        AddToHash(next.Owner?.NodeId ?? 0);
        foreach (var character in next.Name)
        {
            AddToHash(character);
        }

        TraceWriter?.Invoke($"{NowTicks / 10_000.0,10:F3} ms  node {next.Owner?.NodeId}  {next.Name} {next.Detail}");
    }

    private void AddToHash(ulong value) => TraceHash = unchecked((TraceHash ^ value) * FnvPrime);
}
