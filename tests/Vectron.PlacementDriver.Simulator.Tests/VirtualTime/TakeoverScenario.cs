using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Plays a scenario in which a second driver takes over from the first. The new driver imports the old one's state.
/// Then the workers switch over, either all at once or one by one with a restart. The gateways switch last.
/// </summary>
internal sealed class TakeoverScenario : IDriver, IDisposable
{
    private const int ReplicationFactor = 3;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan TakeoverTime = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan WorkerSwitchInterval = TimeSpan.FromSeconds(40);
    private static readonly DateTimeOffset StartTime = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    private readonly Timeline timeline = new(StartTime);
    private readonly VirtualDriver oldDriver;
    private readonly VirtualDriver newDriver;
    private readonly ScenarioRun run;
    private readonly bool shouldRestartWorkers;
    private readonly HashSet<string> switchedWorkers = new(StringComparer.Ordinal);
    private bool haveGatewaysSwitched;

    private TakeoverScenario(Scenario scenario, bool shouldRestartWorkers)
    {
        this.shouldRestartWorkers = shouldRestartWorkers;
        oldDriver = new VirtualDriver(timeline, ClusterSettings.Default, CreateInvariantObserver(new StateInvariants()));
        newDriver = new VirtualDriver(timeline, ClusterSettings.Default, CreateInvariantObserver(new StateInvariants()));
        run = new ScenarioRun(scenario, timeline, this, scenario.VirtualTimeNetworkQuality);
        timeline.Schedule(TickInterval, Tick);
        timeline.Schedule(TakeoverTime, TakeOver);
    }

    /// <summary>
    /// Plays a scenario to its end. The takeover starts at <see cref="TakeoverTime"/>, and the scenario's steps must
    /// begin well after that.
    /// </summary>
    public static ScenarioReport Play(Scenario scenario, bool shouldRestartWorkers)
    {
        using var instance = new TakeoverScenario(scenario, shouldRestartWorkers);
        while (instance.run.Report is null && instance.timeline.RunNext())
        {
        }

        return instance.run.Report!;
    }

    public void Send(IMessage request, Action<DriverCallResult> onCompleted)
    {
        var hasSwitched = request switch
        {
            HeartbeatRequest heartbeat => switchedWorkers.Contains(heartbeat.WorkerId) || haveGatewaysSwitched,
            RegisterWorkerRequest register => switchedWorkers.Contains(register.RaftAddress) || haveGatewaysSwitched,
            _ => haveGatewaysSwitched,
        };
        var (response, status, detail) = (hasSwitched ? newDriver : oldDriver).Call(request);
        onCompleted(new DriverCallResult(response, status, detail));
    }

    public void ChangeSetting(string setting, long value) =>
        (haveGatewaysSwitched ? newDriver : oldDriver).Apply(new UpdateSettings([new SettingValue(setting, value)], "scenario"));

    public void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss) =>
        throw new NotSupportedException("takeover scenarios do not change replication factors");

    public void InjectFault(DriverFault fault, TimeSpan duration) => throw new NotSupportedException("takeover scenarios do not support driver faults");

    public void Dispose()
    {
        oldDriver.Dispose();
        newDriver.Dispose();
    }

    // Uses the same checks and import requests as the CLI's import command.
    private void TakeOver()
    {
        var source = ReadOldCluster();
        var (blockers, _) = TakeoverChecks.Run(source, ReplicationFactor);
        if (!blockers.IsEmpty)
        {
            run.Fail($"the cluster cannot be taken over: {string.Join("; ", blockers)}");
            return;
        }

        foreach (var part in ImportRequestBuilder.Build(source, ReplicationFactor, "former"))
        {
            var (_, status, detail) = newDriver.Call(part);
            if (status != StatusCode.OK)
            {
                run.Fail($"import failed: {detail}");
            }
        }

        run.Cluster.Log("taken over");
        SwitchWorker(1);
    }

    private void SwitchWorker(int workerNumber)
    {
        if (workerNumber > run.Cluster.Processes.Length)
        {
            haveGatewaysSwitched = true;
            run.Cluster.Log("all workers have switched to the new driver");
            foreach (var kind in Enum.GetValues<SchedulingKind>())
            {
                newDriver.Apply(new ResumeScheduling(kind));
            }

            return;
        }

        var process = run.Cluster.GetProcess(workerNumber);
        switchedWorkers.Add(process.Worker.Profile.RaftAddress);
        switchedWorkers.Add($"{process.Id}");
        if (shouldRestartWorkers && process.IsUp)
        {
            process.Kill();
            process.Start(TimeSpan.FromSeconds(3));
            timeline.Schedule(WorkerSwitchInterval, () => SwitchWorker(workerNumber + 1));
        }
        else
        {
            SwitchWorker(workerNumber + 1);
        }
    }

    private OldClusterState ReadOldCluster()
    {
        var collectionNames = CallOldDriver<ListCollectionsResponse>(new ListCollectionsRequest()).Collections;
        return new OldClusterState(
            [.. CallOldDriver<ListWorkersResponse>(new ListWorkersRequest()).Workers],
            [],
            [.. collectionNames],
            [.. collectionNames.Select(name => CallOldDriver<GetCollectionStatusResponse>(new GetCollectionStatusRequest { Name = name }))],
            [.. collectionNames.Select(name => CallOldDriver<ListWorkersForCollectionResponse>(
                new ListWorkersForCollectionRequest { Collection = name }).GrpcAddresses.ToImmutableArray())],
            []);
    }

    private T CallOldDriver<T>(IMessage request) => (T)oldDriver.Call(request).Response!;

    private Action<PlacementSnapshot, PlacementSnapshot> CreateInvariantObserver(StateInvariants invariants) => (before, after) =>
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
        timeline.Schedule(TickInterval, Tick);
    }
}
