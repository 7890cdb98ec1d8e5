using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>A simulated worker's process on a timeline: registers once, then sends heartbeats until it is killed.</summary>
internal sealed class WorkerProcess(
    int number, SimulatedWorker worker, Timeline timeline, Network network, Action<WorkerProcess> reportProblems)
{
    private static readonly TimeSpan RegisterPause = TimeSpan.FromSeconds(1);

    // At startup, the real worker tries all driver addresses for this long in total. Then it exits, and its supervisor restarts it.
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SupervisorPause = TimeSpan.FromSeconds(10);

    // Incremented by each start and kill, so that pending callbacks of an earlier process are ignored.
    private int generation;

    /// <summary>
    /// The worker's 1-based number in the scenario. It may differ from the id that the driver assigns.
    /// </summary>
    public int Number => number;

    /// <summary>The simulated worker that runs in this process.</summary>
    public SimulatedWorker Worker => worker;

    /// <summary>The last id that the driver assigned; 0 before the first registration.</summary>
    public ulong Id { get; private set; }

    /// <summary>Whether the process runs.</summary>
    public bool IsUp { get; private set; }

    /// <summary>Whether the worker is cut off from the driver.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether an operator is draining or removing the worker.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Heartbeats answered since the process last started.</summary>
    public int Beats { get; private set; }

    /// <summary>Whether the worker is able to host replicas.</summary>
    public bool IsUsable => this is { IsUp: true, IsCutOff: false, IsLeaving: false }
        && worker is { Lie: WorkerLie.None, StartsReplicas: true, Profile.IsSearchOnly: false };

    /// <summary>Starts the process, unless it is already running.</summary>
    /// <param name="delay">How long the start takes.</param>
    public void Start(TimeSpan delay)
    {
        if (IsUp)
        {
            return;
        }

        IsUp = true;
        Beats = 0;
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

    private string Source => worker.Profile.RaftAddress;

    private void Register(TimeSpan started)
    {
        var startGeneration = generation;
        network.Send(Source, worker.Registration(timeline.GetUtcNow()), () => IsCutOff, answer =>
        {
            if (startGeneration != generation)
            {
                return;
            }

            if (answer.Response is RegisterWorkerResponse response && worker.Registered(response))
            {
                Id = worker.Id;
                SendHeartbeat();
                return;
            }

            reportProblems(this);
            if (timeline.Elapsed + RegisterPause - started < RegistrationTimeout)
            {
                Schedule(RegisterPause, () => Register(started));
            }
            else
            {
                Schedule(SupervisorPause, () => Register(timeline.Elapsed));
            }
        });
    }

    private void SendHeartbeat()
    {
        var startGeneration = generation;
        var sentAt = timeline.Elapsed;
        network.Send(Source, worker.NextHeartbeat(timeline.GetUtcNow()), () => IsCutOff, answer =>
        {
            if (startGeneration != generation)
            {
                return;
            }

            if (answer.Response is HeartbeatResponse response)
            {
                Beats++;
                worker.Obey(response);
            }

            Work(sentAt);
        });
    }

    private void Work(TimeSpan sentAt)
    {
        var wait = worker.Work(timeline.GetUtcNow());
        reportProblems(this);
        if (wait is { } busyTime)
        {
            Schedule(busyTime, () => Work(sentAt));
        }
        else
        {
            Schedule(sentAt + worker.Profile.Beat - timeline.Elapsed, SendHeartbeat);
        }
    }

    private void Schedule(TimeSpan delay, Action action)
    {
        var startGeneration = generation;
        timeline.After(delay, () =>
        {
            if (startGeneration == generation)
            {
                action();
            }
        });
    }
}
