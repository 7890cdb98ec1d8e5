using Vectron.PlacementDriver.Benchmarks.Fleets;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Sweeps;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Lists the scenarios in the order in which they run.</summary>
internal static class ScenarioCatalog
{
    private static readonly LoadShape ConcurrentLoad = new(Connections: 8, Streams: 32);
    private static readonly LoadShape SequentialLoad = new(Connections: 1, Streams: 1);

    /// <summary>The scenarios whose results are published in the manual's performance table.</summary>
    public static IReadOnlyList<Scenario> Published { get; } =
    [
        new StartupScenario(),
        new IdleScenario(),
        new ThroughputScenario("lookup", "lookups", new LoadShape(Connections: 32, Streams: 32), BenchmarkFixture.LookupPayload, minRatioToEtcd: 4)
        {
            EtcdCall = GrpcPayload.EtcdRange(),
            ShouldMeasureColdStart = true,
        },
        new LookupCostScenario(),
        new CollectionStatusScenario(),
        new ThroughputScenario("register", "registrations", ConcurrentLoad, BenchmarkFixture.RegistrationPayload, minRatioToEtcd: 1.3) { ShouldMeasureColdStart = true },
        new ThroughputScenario("register-alone", "registrations", SequentialLoad, BenchmarkFixture.RegistrationPayload, minRatioToEtcd: 1),

        // A "written" heartbeat must be written to the log. A "steady" one reports nothing new and needs no log entry.
        new ThroughputScenario("heartbeat", "written heartbeats", ConcurrentLoad, BenchmarkFixture.HeartbeatPayload, minRatioToEtcd: 1.5),
        new ThroughputScenario("heartbeat-alone", "written heartbeats", SequentialLoad, BenchmarkFixture.HeartbeatPayload, minRatioToEtcd: 1.2),
        new ThroughputScenario("steady-heartbeat", "steady heartbeats", ConcurrentLoad, cluster => cluster.ReportLeadingAllShardsAsync(), minRatioToEtcd: 3),
        new LeaderLossScenario(),
        new FailoverScenario(),
        new PlanningScenario(),
    ];

    /// <summary>All scenarios.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. Published,
        new LargeRestartScenario(), new FleetScenario(),
        new ReadOnLeaderScenario(), new ReadUnderWritesScenario(), new ReadOnFollowerScenario(), new SteadyWorkersScenario(), new HeartbeatGrowthScenario(),
        new SnapshotPauseScenario(), new HungNodeScenario(), new LogGrowthScenario(), new RollingRestartScenario(), new OverloadScenario(),
        new WatchersScenario(), new LocalRoutesScenario(), new DistantNodesScenario(), new WorkerCrashScenario(),
        new SteadyLoadScenario("steady", loadPercent: 70), new SteadyLoadScenario("tenants", loadPercent: 0),
        new PlacementQualityScenario(), new AdminCallsScenario(), new FirstWriteScenario(), new ScrubScenario(),
        new ScrubSampleScenario(), new AgingScenario(), new CreationCostScenario(), new SweepScenario(),
        new NodeOutageScenario("node-outage", usesTls: false), new NodeOutageScenario("node-outage-tls", usesTls: true),
        new ProxyCostScenario("proxies", isForWorker: true, usesTls: false, maxWorkers: 1_000),
        new ProxyCostScenario("proxies-tls", isForWorker: true, usesTls: true, maxWorkers: 1_000),

        // Without --for, more proxies than these would saturate two cores.
        new ProxyCostScenario("general-proxies", isForWorker: false, usesTls: false, maxWorkers: 250),
        new ProxyCostScenario("general-proxies-tls", isForWorker: false, usesTls: true, maxWorkers: 8),
    ];

    /// <summary>Finds scenarios by name. <c>table</c> selects <see cref="Published"/>, and <c>all</c> selects <see cref="All"/>.</summary>
    public static IReadOnlyList<Scenario> Find(IReadOnlyList<string> names) =>
    [
        .. All.Where(scenario =>
            names.Contains(scenario.Name) || names.Contains("all") || (names.Contains("table") && Published.Contains(scenario))),
    ];
}
