using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Simulation;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

/// <summary>Runs simulated workers and a gateway against the real server.</summary>
[Collection(RealTimeTestGroup.Name)]
public sealed class SimulationRunTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Run_SmallCluster_PassesWithEvenPlacement()
    {
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        var options = new SimulationOptions
        {
            Addresses = [server.Grpc.Authority],
            Workers = 12,
            Collections = 3,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            LookupsPerSecond = 200,
        };

        await using var run = new SimulationRun(options, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();

        var runTask = run.RunAsync(cancellation.Token);
        await Eventually.TrueAsync(() => run.Counters is { ShardsWithLeader: 48, Lookups: >= 100 } && CountStartedReplicas(run) == 144);
        await cancellation.CancelAsync();
        var report = await runTask;

        report.MissedGoals.Should().BeEmpty();
        report.Breaches.Should().BeEmpty();
        (report.Spread.MaxReplicas - report.Spread.MinReplicas).Should().BeLessThanOrEqualTo(1);
        report.Spread.MinDistinctReplicaSets.Should().BeGreaterThan(1);
        report.Tally.Deleted.Should().Be(0);
    }

    [Fact]
    public async Task Run_EveryWorkerRestarts_NothingIsLost()
    {
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        var options = new SimulationOptions
        {
            Addresses = [server.Grpc.Authority],
            Workers = 5,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
        };
        await using var run = new SimulationRun(options, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();

        var runTask = run.RunAsync(cancellation.Token);
        await Eventually.TrueAsync(() => run.Counters.ShardsWithLeader == 16 && CountStartedReplicas(run) == 48);
        await run.RestartWorkersAsync();
        await Eventually.TrueAsync(() => run.Tally.Restarted == 48 && run.Counters.Lookups > 0);
        await cancellation.CancelAsync();
        var report = await runTask;

        report.MissedGoals.Should().BeEmpty();
        report.Tally.Deleted.Should().Be(0);
        report.Tally.RefusedHeartbeats.Should().Be(0);
    }

    [Fact]
    public async Task Run_DriverLosesItsState_WorkersDoNotRegisterAgain()
    {
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        await using var server = await RunningServer.StartAsync(replication, TimeProvider.System);
        await Eventually.TrueAsync(() => replication.Current.Identity is not null);
        var emptyState = replication.Current;
        var options = new SimulationOptions
        {
            Addresses = [server.Grpc.Authority],
            Workers = 3,
            HeartbeatInterval = TimeSpan.FromMilliseconds(50),
        };
        await using var run = new SimulationRun(options, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();
        var runTask = run.RunAsync(cancellation.Token);
        await Eventually.TrueAsync(() => CountStartedReplicas(run) == 48);

        replication.Restore(emptyState with { AppliedIndex = replication.Current.AppliedIndex });
        await Eventually.TrueAsync(() => run.Tally.RefusedHeartbeats >= 5 * options.Workers);
        await cancellation.CancelAsync();
        await runTask;

        replication.Current.Workers.Count.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Run_OtherClientsCreateAndDeleteCollections_ReportsNoBreach()
    {
        var replication = new InMemoryReplicationHost(TimeProvider.System);
        await using var server = await RunningServer.StartAsync(replication, TimeProvider.System);
        var options = new SimulationOptions
        {
            Addresses = [server.Grpc.Authority],
            Workers = 5,
            Collections = 2,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            LookupsPerSecond = 200,
        };
        await using var run = new SimulationRun(options, TimeProvider.System);
        using var cancellation = new CancellationTokenSource();

        var runTask = run.RunAsync(cancellation.Token);
        await Eventually.TrueAsync(() => run.Counters.ShardsWithLeader == 32);
        for (var dimension = 3; dimension <= 5; dimension++)
        {
            // Reuse the same name for a different collection each time.
            await server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = "external", Dimension = dimension });
            await Eventually.TrueAsync(() => replication.Current.Collections["external"].Routes.ShardIds.All(id => replication.Current.Shards[id].LeaderId != 0));
            await server.Placement.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "external" });
            if (dimension < 5)
            {
                await server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = "short-lived", Dimension = dimension });
                await server.Placement.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "short-lived" });
            }
        }

        await server.Placement.DeleteCollectionAsync(new DeleteCollectionRequest { Name = options.GetCollectionName(0) });
        await Eventually.TrueAsync(() => replication.Current.Shards.Count == 16 && run.Counters.ShardsWithLeader == 16);
        await cancellation.CancelAsync();
        var report = await runTask;

        report.Breaches.Should().BeEmpty();
        report.MissedGoals.Should().BeEmpty();
        report.CollectionsDeleted.Should().Be(1);
        report.Tally.UnsafeDeletions.Should().Be(0);
    }

    [Fact]
    public async Task Gateway_FirstFetchFailed_DiscoversTheCollectionLater()
    {
        await using var server = await StartServerWithWorkerAsync();
        await using var client = CreateClient(server);
        await server.Placement.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var knownRoutes = new KnownRoutes();
        var gateway = CreateGateway(client, knownRoutes, new RunCounters());
        using var cancellation = new CancellationTokenSource();

        // The gateway starts without routes, as if fetching the routes of the new collection had failed.
        var pollTask = gateway.PollCollectionsAsync(cancellation.Token);
        await Eventually.TrueAsync(() => knownRoutes.Find("docs") is { Shards.Length: 16 });
        await cancellation.CancelAsync();

        await pollTask.Invoking(watch => watch).Should().ThrowAsync<OperationCanceledException>();
    }

    [Fact]
    public async Task Gateway_AnswerToItsCreationWasLost_CountsTheCollection()
    {
        await using var server = await StartServerWithWorkerAsync();
        await using var client = CreateClient(server);
        await server.Placement.CreateCollectionAsync(new() { Name = "simulated-1-0", Dimension = 128 });
        var counters = new RunCounters();

        await CreateGateway(client, new KnownRoutes(), counters).CreateCollectionsAsync(CancellationToken.None);

        counters.Errors.Should().ContainSingle().Which.Status.Should().Be(StatusCode.AlreadyExists);
        counters.CreatedCollections.Should().Be(1);
    }

    [Fact]
    public async Task Run_DriverWithLiveWorkers_IsRefused()
    {
        await using var server = await StartServerWithWorkerAsync();
        await using var run = new SimulationRun(
            new SimulationOptions { Addresses = [server.Grpc.Authority] }, TimeProvider.System);

        var act = () => run.RunAsync(CancellationToken.None);

        await act.Should().ThrowAsync<DriverNotEmptyException>().WithMessage("*1 live worker*");
    }

    [Fact]
    public async Task PlayScenario_DriverWithWorkers_IsRefused()
    {
        await using var server = await StartServerWithWorkerAsync();

        var act = () => LiveScenario.PlayAsync(
            new Scenario { Workers = 3 }, [server.Grpc.Authority], TimeProvider.System, _ => { }, CancellationToken.None);

        await act.Should().ThrowAsync<DriverNotEmptyException>().WithMessage("*already has 1 worker*");
    }

    private static PlacementDriverClient CreateClient(RunningServer server) =>
        new(new PlacementDriverClientOptions { Addresses = [server.Grpc.Authority], CallTimeout = Eventually.Limit });

    private static GatewayLoop CreateGateway(PlacementDriverClient client, KnownRoutes routes, RunCounters counters)
    {
        var (inspector, groups) = (new ContractInspector([]), new ShardGroups(1));
        var calls = new CheckedDriverClient("gateway", client, counters, inspector, TimeProvider.System);
        var verifier = new CollectionVerifier(calls, inspector, groups);
        return new(calls, new() { Addresses = [] }, routes, groups, counters, inspector, verifier, TimeProvider.System);
    }

    private static async Task<RunningServer> StartServerWithWorkerAsync()
    {
        var server = await RunningServer.StartAsync(new InMemoryReplicationHost(TimeProvider.System), TimeProvider.System);
        var worker = await server.Placement.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "real:6201", RaftAddress = "real:7201" });
        await server.Placement.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId });
        return server;
    }

    // An initial member normally bootstraps its shard. But if the other two members have already elected a leader, it
    // joins the shard instead. Either way, it counts as started.
    private static int CountStartedReplicas(SimulationRun run) => run.Tally.Bootstrapped + run.Tally.Joined;
}
