using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The process of a simulated worker. It registers once, then sends heartbeats until it is killed.</summary>
internal sealed class WorkerProcess(
    int number, SimulatedWorker worker, Timeline timeline, Network network, Action<WorkerProcess> reportProblems)
{
    private static readonly TimeSpan RegistrationRetryDelay = TimeSpan.FromSeconds(1);

    // At startup, the real worker has this much time in total to register at any of the driver's addresses. If it
    // fails, it exits, and its supervisor restarts it.
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SupervisorRestartDelay = TimeSpan.FromSeconds(10);

    // Incremented by each start and kill, so that pending callbacks of an earlier process are ignored.
    private int generation;
    private TimeSpan tickerStartedAt;

    /// <summary>
    /// The worker's 1-based number in the scenario. It may differ from the id that the driver assigns.
    /// </summary>
    public int Number => number;

    /// <summary>The simulated worker that runs in this process.</summary>
    public SimulatedWorker Worker => worker;

    /// <summary>The last id that the driver assigned; 0 before the first registration.</summary>
    public ulong Id { get; private set; }

    /// <summary>Whether the process is running.</summary>
    public bool IsUp { get; private set; }

    /// <summary>Whether the worker is cut off from the driver.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether an operator is draining or removing the worker.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>The number of successful heartbeats since the process last started.</summary>
    public int HeartbeatCount { get; private set; }

    /// <summary>Whether the worker is able to host replicas.</summary>
    public bool IsUsable => this is { IsUp: true, IsCutOff: false, IsLeaving: false }
        && worker is { Lie: WorkerLie.None, CanStartReplicas: true, IsIsolated: false, Profile.IsSearchOnly: false };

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
        Schedule(delay, () => Register(timeline.Elapsed));
    }

    /// <summary>Kills the process; its disk is kept.</summary>
    public void Kill()
    {
        IsUp = false;
        generation++;
        worker.Stop();
    }

    private string SenderName => worker.Profile.RaftAddress;

    private void Register(TimeSpan firstAttemptAt)
    {
        var startGeneration = generation;
        network.Send(SenderName, worker.CreateRegistrationRequest(timeline.GetUtcNow()), () => IsCutOff, result =>
        {
            if (startGeneration != generation)
            {
                return;
            }

            if (result.Response is RegisterWorkerResponse response && worker.TryAcceptRegistration(response))
            {
                (Id, tickerStartedAt) = (worker.Id, timeline.Elapsed);
                SendHeartbeat();
                return;
            }

            reportProblems(this);
            if (timeline.Elapsed + RegistrationRetryDelay - firstAttemptAt < RegistrationTimeout)
            {
                Schedule(RegistrationRetryDelay, () => Register(firstAttemptAt));
            }
            else
            {
                Schedule(SupervisorRestartDelay, () => Register(timeline.Elapsed));
            }
        });
    }

    private void SendHeartbeat()
    {
        var startGeneration = generation;
        var sentAt = timeline.Elapsed;
        network.Send(SenderName, worker.CreateHeartbeat(timeline.GetUtcNow()), () => IsCutOff, result =>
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

            RunPendingWork(sentAt);
        });
    }

    private void RunPendingWork(TimeSpan sentAt)
    {
        var wait = worker.ApplyPendingChanges(timeline.GetUtcNow());
        reportProblems(this);
        if (wait is { } busyTime)
        {
            Schedule(busyTime, () => RunPendingWork(sentAt));
        }
        else
        {
            // Like a Go ticker: a tick that was missed fires at once, and the later ones keep their times.
            var interval = worker.Profile.HeartbeatInterval;
            var passedIntervals = (sentAt - tickerStartedAt).Ticks / interval.Ticks;
            var nextTickAt = tickerStartedAt + TimeSpan.FromTicks(interval.Ticks * (passedIntervals + 1));
            Schedule(nextTickAt - timeline.Elapsed, SendHeartbeat);
        }
    }

    private void Schedule(TimeSpan delay, Action action)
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
