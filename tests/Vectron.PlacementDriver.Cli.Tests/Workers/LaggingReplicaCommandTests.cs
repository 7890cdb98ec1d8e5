using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>What an operator sees while the replica on worker 3 is behind.</summary>
public sealed class LaggingReplicaCommandTests : IAsyncLifetime
{
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);
    private RunningServer server = null!;

    public async Task InitializeAsync()
    {
        server = await RunningServer.StartAsync(replication, TimeProvider.System);
        await Eventually.ResultAsync(() => Task.FromResult(replication.Current), state => state.Identity is not null);

        // The workers report only when the test says so.
        SettingValue[] settings =
            [new("shards_per_collection", 1), new("unhealthy_after_ms", 300_000), new("suspect_after_ms", 300_000)];
        replication.Apply(new UpdateSettings([.. settings])).IsAccepted.Should().BeTrue();
        for (var id = 1UL; id <= 3; id++)
        {
            replication.Apply(new RegisterWorker(
                GrpcAddress: $"127.0.0.1:{id}",
                RaftAddress: $"127.0.0.2:{id}",
                [WorkerCapability.FullSnapshots],
                new WorkerResources(0, 0, 0),
                new WorkerLocation("", "", ""),
                DataIncarnation: ""));
            replication.Apply(new RecordHeartbeat(id, WorkerLoad.None, [], [], [], []));
        }

        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine) { FirstShardId = 1 });
        Report(index: 800, 1, 2);
        Report(index: 500, 3);
    }

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Fact]
    [Trait("Category", "Long")]
    public async Task NextMaintenance_IsRefusedUntilTheReplicaHasCaughtUp()
    {
        string[] maintenance = ["worker", "maintenance", "1", "10m", "--wait", "--route-ttl", "10ms"];
        (await RunAsync("can-stop", "1")).ExitCode.Should().Be(7);
        (await RunAsync(maintenance)).ExitCode.Should().Be(7);

        Report(index: 800, 3);

        (await RunAsync(maintenance)).ExitCode.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task EndOfMaintenance_WaitsForTheReplicaAndSaysWhy()
    {
        var run = await RunAsync("worker", "maintenance", "3", "0", "--wait", "--wait-timeout", "10s");
        run.ExitCode.Should().Be(8, run.ToString());
        run.Errors.Should().Contain("waiting for a replica on worker 3: it is far behind its group");

        Report(index: 800, 3);

        (await RunAsync("worker", "maintenance", "3", "0", "--wait")).ExitCode.Should().Be(0);
    }

    [Fact]
    public async Task ExplainAndThePage_ShowTheLag()
    {
        using var http = new HttpClient();

        var run = await RunAsync("explain", "1");
        var page = await http.GetStringAsync(new Uri(server.Http, "ui/api/shards/1"));

        run.Output.Should().Contain("300 log entries behind");
        page.Should().ContainAll("300 log entries behind", "\"health\":\"behind\"");
    }

    private void Report(ulong index, params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            var leader = new ShardLeaderReport(ShardId: 1, LeaderId: 2);
            var progress = new ShardProgressReport(ShardId: 1, index, ShardEpoch: 1);
            replication.Apply(new RecordHeartbeat(id, WorkerLoad.None, [1], [leader], [], [progress]));
        }
    }

    private Task<CliRun> RunAsync(params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", server.Grpc.Authority, "--timeout", "1m"]);
}
