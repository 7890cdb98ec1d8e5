using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Moves replicas while a gateway writes and reads continuously, using cached routes.
/// </summary>
public sealed class CachedRoutesTests
{
    // A worker is suspect after 11 s of silence. Routes stay cached for 30 s, and a vector's route for 20 s more. Allow 4 s on top.
    private static readonly TimeSpan MaxFailureWindow = TimeSpan.FromSeconds(65);

    [Theory]
    [InlineData("drain-one")]
    [InlineData("cluster-doubled")]
    [Trait("Category", "Long")]
    public void Play_DrainOrRebalance_NoCallFails(string scenarioName)
    {
        var report = Play(scenarioName, fullSnapshots: true);

        report.Moves.Should().BePositive();
        report.Requests.LastFailureTime.Should().BeNull("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    [Theory]
    [InlineData("worker-killed", true)]
    [InlineData("three-workers-one-wiped", true)]
    [InlineData("three-workers-one-wiped", false)]
    [Trait("Category", "Long")]
    public void Play_Repair_CallsFailOnlyUntilTheDeadWorkerLeavesTheCachedRoutes(string scenarioName, bool fullSnapshots)
    {
        var report = Play(scenarioName, fullSnapshots);

        report.Moves.Should().BePositive();
        var diedAt = report.ReadyAt + report.Scenario.Steps[0].At;
        (report.Requests.LastFailureTime ?? diedAt).Should().BeLessThan(diedAt + MaxFailureWindow, "{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    [Fact]
    public void Play_SilentWorkerAndShortCaches_SearchesFailOnlyUntilItIsSuspect()
    {
        var (killAt, cacheLifetime) = (TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(1));

        var report = VirtualScenario.Play(new Scenario
        {
            Workers = 3,
            RouteCache = cacheLifetime,
            ResolveCache = cacheLifetime,
            Steps = [new() { At = killAt, Do = StepKind.Restart, Workers = "1", For = TimeSpan.FromSeconds(25) }],
        });

        // The last heartbeat came up to 5 s before the kill, and the driver checks once a second.
        (report.FanOutSearches.LastFailureTime - report.ReadyAt - killAt).Should()
            .BeGreaterThan(TimeSpan.FromSeconds(4)).And.BeLessThan(TimeSpan.FromSeconds(14), "{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    [Fact]
    public void Play_DriverOutageLongerThanTheCache_FailsSearches()
    {
        var scenario = new Scenario
        {
            Workers = 3,
            Steps = [new() { At = TimeSpan.FromSeconds(5), Do = StepKind.Driver, Fault = DriverFault.LeaderKilled, For = TimeSpan.FromSeconds(40) }],
        };

        VirtualScenario.Play(scenario).FanOutSearches.UnreachableCount.Should().BePositive("an expired route is never used");
        VirtualScenario.Play(scenario with { RouteCache = TimeSpan.FromMinutes(2) }).FanOutSearches.UnreachableCount.Should().Be(0);
    }

    [Theory]
    [InlineData(20, 19, 1)]
    [InlineData(60, 20, 2)]
    [InlineData(1, 1, 2)]
    public void CallWithShard_AfterTheRoutesExpired_KeepsAVectorsRouteForAtMost20Seconds(int resolveSeconds, int laterSeconds, ulong expectedEpoch)
    {
        var timeline = new Timeline(DateTimeOffset.UnixEpoch);
        var network = new Network(new CountingDriver(), timeline, new ContractInspector([]), new Random(1), new NetworkQuality(TimeSpan.Zero, 0));
        var routes = new CachedRoutes(timeline, network, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(resolveSeconds));
        var epochs = new List<ulong>();

        foreach (var seconds in new[] { 0, laterSeconds })
        {
            timeline.Schedule(TimeSpan.FromSeconds(seconds), () => routes.CallWithShard("docs", key: 7, RecordEpoch, _ => { }));
        }

        while (timeline.RunNext())
        {
        }

        epochs.Should().Equal(1, expectedEpoch);

        RequestOutcome? RecordEpoch(ShardStatus shard)
        {
            epochs.Add(shard.ShardEpoch);
            return RequestOutcome.Served;
        }
    }

    private static ScenarioReport Play(string scenarioName, bool fullSnapshots) => VirtualScenario.Play(
        ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), scenarioName + ".json")) with { FullSnapshots = fullSnapshots });

    // Each answer has a new epoch, which shows which answer a call used.
    private sealed class CountingDriver : IDriver
    {
        private ulong epoch;

        public void Send(IMessage request, Action<DriverCallResult> onCompleted) => onCompleted(new DriverCallResult(
            new GetCollectionStatusResponse { Name = "docs", Shards = { new ShardStatus { ShardId = 1, KeyRangeEnd = ulong.MaxValue, ShardEpoch = ++epoch } } },
            StatusCode.OK,
            ""));

        public void ChangeSetting(string setting, long value) => throw new NotSupportedException();

        public void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss) =>
            throw new NotSupportedException();

        public void InjectFault(DriverFault fault, TimeSpan duration) => throw new NotSupportedException();
    }
}
