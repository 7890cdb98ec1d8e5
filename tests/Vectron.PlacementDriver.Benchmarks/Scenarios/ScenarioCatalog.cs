using Vectron.PlacementDriver.Benchmarks.Load;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Lists the scenarios in the order in which they run.</summary>
internal static class ScenarioCatalog
{
    private static readonly LoadShape Concurrent = new(Connections: 8, Streams: 32);
    private static readonly LoadShape Sequential = new(Connections: 1, Streams: 1);

    /// <summary>The scenarios of the manual's table.</summary>
    public static IReadOnlyList<Scenario> Table { get; } =
    [
        new Start(),
        new Idle(),
        new Throughput("lookup", "lookups", new LoadShape(Connections: 32, Streams: 32), Lab.GetWorker, goal: 4)
        {
            EtcdCall = GrpcPayload.EtcdRange(),
            MeasuresCold = true,
        },
        new Throughput("register", "registrations", Concurrent, Lab.Registration, goal: 1.3) { MeasuresCold = true },
        new Throughput("register-alone", "registrations", Sequential, Lab.Registration, goal: 1),
        new Throughput("heartbeat", "written heartbeats", Concurrent, Lab.Heartbeat, goal: 1.5),
        new Throughput("heartbeat-alone", "written heartbeats", Sequential, Lab.Heartbeat, goal: 1.2),
        new Throughput("steady-heartbeat", "steady heartbeats", Concurrent, lab => lab.ReportLeadingAllShardsAsync(), goal: 3),
        new Failover(),
        new Planning(),
    ];

    /// <summary>All scenarios.</summary>
    public static IReadOnlyList<Scenario> All { get; } =
    [
        .. Table,
        new LargeRestart(),
        new ReadOnLeader(), new ReadUnderWrites(), new ReadOnFollower(), new SteadyWorkers(), new HeartbeatGrowth(),
        new SnapshotPause(), new HungNode(), new LogGrowth(), new RollingRestart(), new Overload(),
        new Watchers(), new LocalRoutes(), new DistantNodes(), new Steady(),
    ];

    /// <summary>Finds scenarios by name. <c>table</c> selects <see cref="Table"/>, and <c>all</c> selects <see cref="All"/>.</summary>
    public static IReadOnlyList<Scenario> Find(IReadOnlyList<string> names) =>
    [
        .. All.Where(scenario =>
            names.Contains(scenario.Name) || names.Contains("all") || (names.Contains("table") && Table.Contains(scenario))),
    ];
}
