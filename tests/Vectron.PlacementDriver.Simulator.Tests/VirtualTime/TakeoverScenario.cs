using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Plays a scenario in which a second driver takes over from the first. The new driver imports the old one's state.
/// Then the workers switch over, either all at once or one by one with a restart. The gateways switch last.
/// </summary>
internal sealed class TakeoverScenario : IDriver, IDisposable
{
    private const int Replicas = 3;

    private static readonly TimeSpan TaskInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TakenOverAt = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan WorkerSwitchInterval = TimeSpan.FromSeconds(40);
    private static readonly DateTimeOffset StartTime = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    private readonly Timeline timeline = new(StartTime);
    private readonly VirtualDriver oldDriver;
    private readonly VirtualDriver newDriver;
    private readonly ScenarioRun run;
    private readonly bool restartsWorkers;
    private readonly HashSet<string> switchedWorkers = new(StringComparer.Ordinal);
    private bool gatewaysSwitched;

    private TakeoverScenario(Scenario scenario, bool restartsWorkers)
    {
        this.restartsWorkers = restartsWorkers;
        oldDriver = new VirtualDriver(timeline, ClusterSettings.Default, Check(new StateInvariants()));
        newDriver = new VirtualDriver(timeline, ClusterSettings.Default, Check(new StateInvariants()));
        run = new ScenarioRun(scenario, timeline, this, scenario.Quality);
        timeline.After(TaskInterval, Tick);
        timeline.After(TakenOverAt, TakeOver);
    }

    /// <summary>Plays a scenario to its end. Its steps must begin well after the takeover.</summary>
    public static ScenarioReport Play(Scenario scenario, bool restartsWorkers)
    {
        using var instance = new TakeoverScenario(scenario, restartsWorkers);
        while (instance.run.Report is null && instance.timeline.RunNext())
        {
        }

        return instance.run.Report!;
    }

    public void Send(IMessage request, Action<DriverAnswer> answered)
    {
        var hasSwitched = request switch
        {
            HeartbeatRequest heartbeat => switchedWorkers.Contains(heartbeat.WorkerId) || gatewaysSwitched,
            RegisterWorkerRequest register => switchedWorkers.Contains(register.RaftAddress) || gatewaysSwitched,
            _ => gatewaysSwitched,
        };
        var (response, status, detail) = (hasSwitched ? newDriver : oldDriver).Call(request);
        answered(new DriverAnswer(response, status, detail));
    }

    public void Set(string setting, long value) =>
        (gatewaysSwitched ? newDriver : oldDriver).Apply(new UpdateSettings([new SettingValue(setting, value)], "scenario"));

    public void InjectFault(DriverFault fault, TimeSpan duration) => throw new NotSupportedException("takeover scenarios do not support driver faults");

    public void Dispose()
    {
        oldDriver.Dispose();
        newDriver.Dispose();
    }

    // Uses the same checks and import requests as the command line.
    private void TakeOver()
    {
        var source = Read();
        var (obstacles, _) = TakeoverChecks.Run(source, Replicas);
        if (!obstacles.IsEmpty)
        {
            run.Fail($"cannot be taken over: {string.Join("; ", obstacles)}");
            return;
        }

        foreach (var part in ImportParts.Of(source, Replicas, "former"))
        {
            var (_, status, detail) = newDriver.Call(part);
            if (status != StatusCode.OK)
            {
                run.Fail($"import: {detail}");
            }
        }

        run.Cluster.Log("taken over");
        SwitchWorker(1);
    }

    private void SwitchWorker(int number)
    {
        if (number > run.Cluster.Processes.Length)
        {
            gatewaysSwitched = true;
            run.Cluster.Log("all workers have switched to the new driver");
            foreach (var kind in Enum.GetValues<SchedulingKind>())
            {
                newDriver.Apply(new ResumeScheduling(kind));
            }

            return;
        }

        var process = run.Cluster.Process(number);
        switchedWorkers.Add(process.Worker.Profile.RaftAddress);
        switchedWorkers.Add($"{process.Id}");
        if (restartsWorkers && process.IsUp)
        {
            process.Kill();
            process.Start(TimeSpan.FromSeconds(3));
            timeline.After(WorkerSwitchInterval, () => SwitchWorker(number + 1));
        }
        else
        {
            SwitchWorker(number + 1);
        }
    }

    private FormerCluster Read()
    {
        var names = CallOldDriver<ListCollectionsResponse>(new ListCollectionsRequest()).Collections;
        return new FormerCluster(
            [.. CallOldDriver<ListWorkersResponse>(new ListWorkersRequest()).Workers],
            [],
            [.. names],
            [.. names.Select(name => CallOldDriver<GetCollectionStatusResponse>(new GetCollectionStatusRequest { Name = name }))],
            [.. names.Select(name => CallOldDriver<ListWorkersForCollectionResponse>(
                new ListWorkersForCollectionRequest { Collection = name }).GrpcAddresses.ToImmutableArray())],
            []);
    }

    private T CallOldDriver<T>(IMessage request) => (T)oldDriver.Call(request).Response!;

    private Action<PlacementSnapshot, PlacementSnapshot> Check(StateInvariants invariants) => (before, after) =>
    {
        if (invariants.Check(before, after) is { } breach)
        {
            run.Fail(breach);
        }
    };

    private void Tick()
    {
        oldDriver.Tick();
        newDriver.Tick();
        timeline.After(TaskInterval, Tick);
    }
}
