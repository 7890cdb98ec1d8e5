using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The process of a simulated worker. It registers once, then sends heartbeats until it is killed.</summary>
internal sealed class WorkerProcess(
    int number, SimulatedWorker worker, Timeline timeline, Network network, Action<WorkerProcess> reportProblems)
{
    private static readonly TimeSpan HurriedInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RegistrationRetryDelay = TimeSpan.FromSeconds(1);

    // At startup, the real worker has this much time in total to register at any of the driver's addresses. If it
    // fails, it exits, and its supervisor restarts it.
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SupervisorRestartDelay = TimeSpan.FromSeconds(10);

    // Incremented by each start and kill, so that pending callbacks of an earlier process are ignored.
    private int generation;

    // The time of the last successful registration. Heartbeats are due at whole intervals after this time.
    private TimeSpan tickerStartedAt;

    // How long the next heartbeat hangs before the worker repeats it; null if it does not hang.
    private TimeSpan? nextHeartbeatHangsFor;

    /// <summary>
    /// The worker's 1-based number in the scenario. It may differ from the id that the driver assigns.
    /// </summary>
    public int Number => number;

    /// <summary>The simulated worker that runs in this process.</summary>
    public SimulatedWorker Worker => worker;

    /// <summary>The last id that the driver assigned; 0 before the first registration.</summary>
    public ulong Id { get; private set; }

    /// <summary>Whether the disk was erased since the worker last registered.</summary>
    public bool HasLostDisk { get; private set; }

    /// <summary>Whether the process is running.</summary>
    public bool IsUp { get; private set; }

    /// <summary>Whether the worker is cut off from the driver.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether an operator is draining or removing the worker.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>The number of successful heartbeats since the process last started.</summary>
    public int HeartbeatCount { get; private set; }

    /// <summary>Whether the worker is able to host replicas.</summary>
    public bool IsUsable => IsInService && IsFaultless && !worker.Profile.IsSearchOnly;

    private bool IsInService => IsUp && !IsCutOff && !IsLeaving;

    private bool IsFaultless => worker is { Lie: WorkerLie.None, IsStorageHung: false, IsIsolated: false };

    private string SenderName => worker.Profile.RaftAddress;

    /// <summary>Starts the process, unless it is already running.</summary>
    /// <param name="delay">How long the start takes.</param>
    public void Start(TimeSpan delay)
    {
        if (IsUp)
        {
            return;
        }

        IsUp = true;
        HeartbeatCount = 0;
        generation++;
        ScheduleInThisGeneration(delay, () => Register(firstAttemptAt: timeline.Elapsed));
    }

    /// <summary>Kills the process; its disk is kept.</summary>
    public void Kill()
    {
        IsUp = false;
        generation++;
        worker.Stop();
    }

    /// <summary>Erases the disk. The process must be stopped.</summary>
    public void LoseDisk()
    {
        worker.LoseDisk();
        HasLostDisk = true;
    }

    /// <summary>
    /// Lets the next heartbeat hang, as on a silent node. The real worker then changes its node, and repeats that
    /// heartbeat unchanged.
    /// </summary>
    public void RepeatNextHeartbeatAfter(TimeSpan delay) => nextHeartbeatHangsFor = delay;

    private void Register(TimeSpan firstAttemptAt)
    {
        var startGeneration = generation;
        var request = worker.CreateRegistrationRequest(timeline.GetUtcNow());
        network.Send(SenderName, request, () => IsCutOff, result =>
        {
            if (startGeneration == generation)
            {
                HandleRegistrationResult(result, firstAttemptAt);
            }
        });
    }

    private void HandleRegistrationResult(DriverCallResult result, TimeSpan firstAttemptAt)
    {
        if (result.Response is not RegisterWorkerResponse response)
        {
            if (HasLostDisk)
            {
                LostDiskReport.SendIfAdvised(network, result.Detail);
            }

            HandleFailedRegistration(firstAttemptAt);
            return;
        }

        if (!worker.TryAcceptRegistration(response))
        {
            HandleFailedRegistration(firstAttemptAt);
            return;
        }

        // A drain or removal concerns only the former id.
        IsLeaving &= Id == worker.Id;
        Id = worker.Id;
        HasLostDisk = false;
        tickerStartedAt = timeline.Elapsed;
        SendHeartbeat();
    }

    private void HandleFailedRegistration(TimeSpan firstAttemptAt)
    {
        reportProblems(this);
        var nextAttemptAt = timeline.Elapsed + RegistrationRetryDelay;
        var deadline = firstAttemptAt + RegistrationTimeout;
        if (nextAttemptAt < deadline)
        {
            ScheduleInThisGeneration(RegistrationRetryDelay, () => Register(firstAttemptAt));
        }
        else
        {
            ScheduleInThisGeneration(SupervisorRestartDelay, () => Register(firstAttemptAt: timeline.Elapsed));
        }
    }

    private void SendHeartbeat()
    {
        if (worker.IsDiskFull)
        {
            Kill();
            return;
        }

        var sentAt = timeline.Elapsed;
        var request = worker.CreateHeartbeat(timeline.GetUtcNow());
        if (nextHeartbeatHangsFor is { } delay)
        {
            nextHeartbeatHangsFor = null;
            ScheduleInThisGeneration(delay, () => Send(request, sentAt));
            return;
        }

        Send(request, sentAt);
    }

    private void Send(HeartbeatRequest request, TimeSpan sentAt)
    {
        var startGeneration = generation;
        network.Send(SenderName, request, () => IsCutOff, result =>
        {
            if (startGeneration != generation)
            {
                return;
            }

            if (result.Response is HeartbeatResponse response)
            {
                HeartbeatCount++;
                worker.ApplyHeartbeatResponse(response);
            }

            FinishWorkThenScheduleHeartbeat(sentAt);
        });
    }

    private void FinishWorkThenScheduleHeartbeat(TimeSpan lastHeartbeatAt)
    {
        var busyTime = worker.ApplyPendingChanges(timeline.GetUtcNow());
        reportProblems(this);
        if (busyTime is not null)
        {
            ScheduleInThisGeneration(busyTime.Value, () => FinishWorkThenScheduleHeartbeat(lastHeartbeatAt));
            return;
        }

        // As with a Go ticker, a heartbeat that is overdue is sent at once, and later heartbeats keep their times.
        var dueAt = GetNextHeartbeatTime(lastHeartbeatAt);
        WaitForHeartbeat(lookAt: lastHeartbeatAt + HurriedInterval, dueAt);
    }

    // A prompt worker looks every second whether it should hurry.
    private void WaitForHeartbeat(TimeSpan lookAt, TimeSpan dueAt)
    {
        if (!worker.Profile.IsPrompt || lookAt >= dueAt)
        {
            ScheduleInThisGeneration(dueAt - timeline.Elapsed, SendHeartbeat);
            return;
        }

        ScheduleInThisGeneration(lookAt - timeline.Elapsed, () =>
        {
            if (worker.IsInHurry(timeline.GetUtcNow()))
            {
                SendHeartbeat();
            }
            else
            {
                WaitForHeartbeat(lookAt + HurriedInterval, dueAt);
            }
        });
    }

    private TimeSpan GetNextHeartbeatTime(TimeSpan lastHeartbeatAt)
    {
        var interval = worker.Profile.HeartbeatInterval;
        var sinceTickerStart = lastHeartbeatAt - tickerStartedAt;
        var lateness = TimeSpan.FromTicks(sinceTickerStart.Ticks % interval.Ticks);
        var lastDueAt = lastHeartbeatAt - lateness;
        return lastDueAt + interval;
    }

    private void ScheduleInThisGeneration(TimeSpan delay, Action action)
    {
        var startGeneration = generation;
        timeline.Schedule(delay, () =>
        {
            if (startGeneration == generation)
            {
                action();
            }
        });
    }
}
