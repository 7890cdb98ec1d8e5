using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Takeover;

/// <summary>Tests <c>import</c>. The source is a fake driver that replays a recording. The target is a real cluster.</summary>
[Collection(SharedCluster.Name)]
public sealed class ImportCommandTests(ClusterFixture sharedCluster)
{
    // At this time in the recording there are three workers, every shard of 'products' has a leader, and 'articles' has
    // been deleted.
    private const long SteadyStateMs = 80_000;

    // At this time in the recording worker 1 is dead, and its shards have a fourth replica.
    private const long AfterWorkerDeathMs = 162_000;

    [Fact]
    public async Task Import_OfARecordedCluster_PreservesWorkersShardsAndLeaders()
    {
        await using var oldDriver = await RecordedDriver.StartAsync(SteadyStateMs);
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);
        var node = cluster.Nodes[0];

        var dryRun = await RunAsync(node, "import", oldDriver.Address, "--dry-run");
        var jsonDryRun = await RunAsync(node, "import", oldDriver.Address, "--dry-run", "-o", "json");
        var run = await RunAsync(node, "import", oldDriver.Address);
        var secondRun = await RunAsync(node, "import", oldDriver.Address);
        var resumed = await RunAsync(node, "scheduling", "resume", "all");

        GoldenOutput.ShouldEqual("import-dry-run", MaskAddress(dryRun, oldDriver), sharedCluster);
        GoldenOutput.ShouldEqual("import-json", MaskAddress(jsonDryRun, oldDriver), sharedCluster);
        GoldenOutput.ShouldEqual("import", MaskAddress(run, oldDriver), sharedCluster);
        GoldenOutput.ShouldEqual("import-again", MaskAddress(secondRun, oldDriver), sharedCluster);
        GoldenOutput.ShouldEqual("scheduling-resume-all", resumed, sharedCluster);
        await AssertServesImportedStateAsync(node);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Import_OfAnUnstableCluster_IsRefusedAndListsEveryReason()
    {
        await using var oldDriver = await RecordedDriver.StartAsync(AfterWorkerDeathMs);
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);

        var run = await RunAsync(cluster.Nodes[0], "import", oldDriver.Address, "--replication-factor", "3");

        GoldenOutput.ShouldEqual("import-refused", MaskAddress(run, oldDriver), sharedCluster);
        (await cluster.Nodes[0].Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Should().BeEmpty();
    }

    [Theory]
    [InlineData("worker id 2 is listed twice", 0)]
    [InlineData("worker id 'x' is not a number from 1 to 4292870143", 1)]
    [InlineData("raft address 127.0.0.1:27201 is listed twice", 2)]
    [InlineData("key ranges of collection 'products' leave a gap", 3)]
    [InlineData("key ranges of collection 'products' overlap", 4)]
    [InlineData("shard 1 of 'products' has no leader", 5)]
    [InlineData("has 3 original replicas, but the replication factor is 1: import with --replication-factor 3", 6)]
    [InlineData("shard 1 of 'products' has a replica on worker 3 that is not reachable", 7)]
    [InlineData("worker 3 is draining and still holds replicas", 8)]
    [InlineData("shard id 2 is listed twice", 9)]
    [InlineData("worker 3 holds replicas and is not alive", 10)]
    [InlineData("is led by worker 9, which is not one of its replicas", 11)]
    [InlineData("worker 2 has collections [articles, products]", 12)]
    [InlineData("dimension 0 must be from 1 to 65536", 13)]
    [Trait("Category", "Long")]
    public async Task Import_OfAnUnsafeState_IsRefusedWithTheReason(string expectedReason, int alterationNumber)
    {
        await using var oldDriver = await RecordedDriver.StartAsync(SteadyStateMs);
        oldDriver.ModifyResponse = message => Alter(message, alterationNumber);

        var run = await sharedCluster.RunAsync(alterationNumber == 6
            ? ["import", oldDriver.Address, "--dry-run", "--replication-factor", "1"]
            : ["import", oldDriver.Address, "--dry-run"]);

        run.ExitCode.Should().Be((int)ExitCode.No, run.ToString());
        run.Output.Should().Contain(expectedReason).And.Contain("nothing was imported from");
    }

    [Fact]
    public async Task Import_FromNodesThatDisagree_IsRefused()
    {
        await using var leader = await RecordedDriver.StartAsync(SteadyStateMs);
        await using var follower = await RecordedDriver.StartAsync(SteadyStateMs);
        follower.ModifyResponse = message => (message as GetCollectionStatusResponse)?.Shards[0].Replicas.RemoveAt(0);

        var run = await sharedCluster.RunAsync("import", $"{leader.Address},{follower.Address}", "--dry-run", "-o", "json");

        run.ExitCode.Should().Be((int)ExitCode.No);
        run.Output.Should().Contain("\"wouldChange\": false");
        JsonDocument.Parse(run.Output).RootElement.GetProperty("obstacles")[0].GetString()
            .Should().StartWith($"{leader.Address} and {follower.Address} return different states")
            .And.Contain("only the node that the workers use");
    }

    [Fact]
    public async Task Import_OfACollectionWithoutALiveReplica_IsRefusedWithTheReason()
    {
        await using var oldDriver = await RecordedDriver.StartAsync(SteadyStateMs);
        oldDriver.ListWorkersForCollectionError = new Status(StatusCode.Unavailable, "no healthy replica");
        oldDriver.ModifyResponse = message => (message as ListWorkersResponse)?.Workers.ToList().ForEach(worker => worker.Healthy = false);

        var run = await sharedCluster.RunAsync("import", oldDriver.Address, "--dry-run");

        run.ExitCode.Should().Be((int)ExitCode.No, run.ToString());
        run.Output.Should().Contain("worker 1 holds replicas and is not alive").And.Contain("worker 3 holds replicas and is not alive");
    }

    [Fact]
    public async Task Import_SourceIsTheTargetCluster_IsRefused()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);

        var run = await RunAsync(cluster.Nodes[0], "import", cluster.Nodes[0].Addresses.Grpc, "--dry-run");

        run.ExitCode.Should().Be((int)ExitCode.WrongUsage, run.ToString());
        run.Errors.Should().Contain("is a node of the new cluster");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Import_FromAnUnreachableAddress_ReportsTheAddressAsUnreachable()
    {
        var run = await sharedCluster.RunAsync("import", "127.0.0.1:1", "--timeout", "3s");

        run.ExitCode.Should().Be((int)ExitCode.Unreachable);
        run.Errors.Should().Contain("127.0.0.1:1");
    }

    private static void Alter(IMessage message, int alterationNumber)
    {
        switch (alterationNumber, message)
        {
            case (0, ListWorkersResponse list):
                list.Workers[1].WorkerId = list.Workers[0].WorkerId;
                break;
            case (1, ListWorkersResponse list):
                list.Workers[0].WorkerId = "x";
                break;
            case (2, ListWorkersResponse list):
                list.Workers[1].RaftAddress = list.Workers[0].RaftAddress;
                break;
            case (3, GetCollectionStatusResponse status):
                FindShard(status, 1).KeyRangeEnd--;
                break;
            case (4, GetCollectionStatusResponse status):
                FindShard(status, 1).KeyRangeEnd++;
                break;
            case (5, GetCollectionStatusResponse status):
                FindShard(status, 1).LeaderId = 0;
                break;
            case (7, GetCollectionStatusResponse status):
                FindShard(status, 1).ReplicaGrpcAddresses.Remove("127.0.0.1:26203");
                break;
            case (8, ListWorkersResponse list):
                list.Workers.Single(worker => worker.WorkerId == "3").State = WorkerState.Draining;
                break;
            case (9, GetCollectionStatusResponse status):
                FindShard(status, 1).ShardId = 2;
                break;
            case (10, ListWorkersResponse list):
                list.Workers.Single(worker => worker.WorkerId == "3").Healthy = false;
                break;
            case (11, GetCollectionStatusResponse status):
                FindShard(status, 1).LeaderId = 9;
                break;
            case (12, ListWorkersResponse list):
                list.Workers.Single(worker => worker.WorkerId == "2").Collections.Add("articles");
                break;
            case (13, GetCollectionStatusResponse status):
                status.Dimension = 0;
                break;
        }
    }

    private static ShardStatus FindShard(GetCollectionStatusResponse status, uint id) => status.Shards.Single(shard => shard.ShardId == id);

    private static Task<CliRun> RunAsync(DriverProcess node, params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", node.Addresses.Grpc]);

    private static CliRun MaskAddress(CliRun run, RecordedDriver oldDriver) =>
        run with { Output = run.Output.Replace(oldDriver.Address, "<old>", StringComparison.Ordinal) };

    // Asserts that the recorded workers keep their ids and shards, and that gateways get routes.
    private static async Task AssertServesImportedStateAsync(DriverProcess node)
    {
        var status = await node.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "products" });
        status.Shards.Select(shard => shard.ShardId).Should().Equal(Enumerable.Range(1, 16).Select(id => (uint)id));
        // The import raises every shard epoch by 2^20.
        status.Shards.Should().OnlyContain(shard => shard.Ready && shard.Replicas.Count == 3 && shard.ShardEpoch == (1 << 20) + 1);
        var registration = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "127.0.0.1:26202",
            RaftAddress = "127.0.0.1:27202",
            Capabilities = { "write" },
            Zone = "zone-2",
        });
        registration.WorkerId.Should().Be("1", "the worker's disk is bound to the id that the old driver assigned");
        var heartbeat = new HeartbeatRequest { WorkerId = "1", RunningShards = { Enumerable.Range(1, 16).Select(id => (ulong)id) } };
        var assignments = JsonDocument.Parse((await node.Client.HeartbeatAsync(heartbeat)).Message).RootElement;
        assignments.GetArrayLength().Should().Be(16, "a worker deletes any shard that is missing from its assignment list");
        assignments.EnumerateArray().Should().OnlyContain(item => !item.GetProperty("bootstrap").GetBoolean());
        var route = await node.Client.GetWorkerAsync(new GetWorkerRequest { Collection = "products", VectorId = "a" });
        route.GrpcAddress.Should().NotBeEmpty();
    }
}
