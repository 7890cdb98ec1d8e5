using System.Text.Json;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class WorkerCallsTests : ServiceFixture
{
    [Fact]
    public async Task RegisterWorker_SameRaftAddress_ReturnsTheSameId()
    {
        var first = await Client.RegisterWorkerAsync(CreateRegisterRequest());
        var other = await Client.RegisterWorkerAsync(CreateRegisterRequest(raftAddress: "b:2"));
        var repeated = await Client.RegisterWorkerAsync(CreateRegisterRequest(grpcAddress: "moved:1"));

        (first.WorkerId, other.WorkerId, repeated.WorkerId).Should().Be(("1", "2", "1"));
        repeated.Success.Should().BeTrue();
        Replication.Current.Workers[1].GrpcAddress.Should().Be("moved:1");
    }

    [Fact]
    public async Task RegisterWorker_AllFieldsSet_StoresEveryField()
    {
        var request = CreateRegisterRequest();
        request.Capabilities.AddRange(["write", "gpu"]);
        (request.CpuCores, request.MemoryBytes, request.DiskBytes) = (8, 1L << 40, long.MaxValue);
        (request.Rack, request.Zone, request.Region, request.DataIncarnation) = ("r", "z", "g", "disk-1");

        await Client.RegisterWorkerAsync(request);

        Replication.Current.Workers[1].Should().BeEquivalentTo(new
        {
            Resources = new { CpuCores = 8, MemoryBytes = 1L << 40, DiskBytes = long.MaxValue },
            Location = new { Rack = "r", Zone = "z", Region = "g" },
            DataIncarnation = "disk-1",
        });
        Replication.Current.Workers[1].Capabilities.Should().Equal("gpu", "write");
    }

    [Fact]
    public async Task Heartbeat_InvalidShardMetrics_AreClampedOrDroppedWithoutFailingTheCall()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var heartbeat = new HeartbeatRequest { WorkerId = "1" };
        heartbeat.ShardMetrics.AddRange(
        [
            new ShardMetrics { ShardId = 3, VectorCount = long.MaxValue, QueriesPerSecond = float.MaxValue },
            new ShardMetrics { ShardId = 1, VectorCount = 1_000, QueriesPerSecond = 12.5f, AvgLatencyMs = float.NaN },
            new ShardMetrics { ShardId = 2, VectorCount = -1 },
            new ShardMetrics { ShardId = 4, QueriesPerSecond = float.NaN },
            new ShardMetrics { ShardId = 5, QueriesPerSecond = float.PositiveInfinity },
            new ShardMetrics { ShardId = 999, VectorCount = 1 },
        ]);

        var response = await Client.HeartbeatAsync(heartbeat);

        response.Ok.Should().BeTrue();
        Replication.Current.Workers[1].ShardLoads.Should().Equal(
            new ShardLoad(1, 1_000, 12_500),
            new ShardLoad(3, ShardLoad.MaxVectors, ShardLoad.MaxMilliQueriesPerSecond));
    }

    [Theory]
    [InlineData("", "a:2", "worker grpc_address is required")]
    [InlineData("a:1", "", "worker raft_address is required")]
    [InlineData("a", "a:2", "worker grpc_address 'a' must be host:port")]
    [InlineData("a:1", "a:65536", "worker raft_address 'a:65536' must be host:port")]
    [InlineData("a:1", "a:0", "worker raft_address 'a:0' must be host:port")]
    [InlineData("a:1", ":7", "worker raft_address ':7' must be host:port")]
    [InlineData("a:1", "0.0.0.0:7", "worker raft_address '0.0.0.0:7' is a wildcard")]
    [InlineData("[::]:1", "a:2", "worker grpc_address '[::]:1' is a wildcard")]
    [InlineData("a\n:1", "a:2", "control character")]
    public async Task RegisterWorker_InvalidAddress_IsRefusedAndChangesNothing(string grpcAddress, string raftAddress, string expected)
    {
        var revision = Replication.Current.Revision;

        var status = await GetFailureStatusAsync(Client.RegisterWorkerAsync(CreateRegisterRequest(grpcAddress, raftAddress)));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain(expected);
        Replication.Current.Revision.Should().Be(revision);
    }

    [Theory]
    [InlineData("rack", 255, true)]
    [InlineData("rack", 256, false)]
    [InlineData("zone", 256, false)]
    [InlineData("region", 256, false)]
    [InlineData("data_incarnation", 256, false)]
    [InlineData("capability", 255, true)]
    [InlineData("capability", 256, false)]
    [InlineData("capability", 0, false)]
    [InlineData("grpc_address", 1_048_576, false)]
    [Trait("Category", "Long")]
    public async Task RegisterWorker_TextField_IsAcceptedUpToItsLimit(string field, int length, bool isAccepted)
    {
        var text = new string('x', length);
        var request = CreateRegisterRequest();
        switch (field)
        {
            case "rack": request.Rack = text; break;
            case "zone": request.Zone = text; break;
            case "region": request.Region = text; break;
            case "data_incarnation": request.DataIncarnation = text; break;
            case "capability": request.Capabilities.Add(text); break;
            default: request.GrpcAddress = text + ":1"; break;
        }

        await AssertAcceptedOrRejectedAsync(Client.RegisterWorkerAsync(request), isAccepted, field);
    }

    [Theory]
    [InlineData(64, true)]
    [InlineData(65, false)]
    public async Task RegisterWorker_Capabilities_AreAcceptedUpToTheirLimit(int count, bool isAccepted)
    {
        var request = CreateRegisterRequest();
        request.Capabilities.AddRange(Enumerable.Range(0, count).Select(i => $"c{i}"));

        await AssertAcceptedOrRejectedAsync(Client.RegisterWorkerAsync(request), isAccepted, "capabilities");
    }

    [Theory]
    [InlineData("cpu_cores", -1)]
    [InlineData("memory_bytes", long.MinValue)]
    [InlineData("disk_bytes", -1)]
    public async Task RegisterWorker_NegativeResourceValue_IsRefused(string field, long value)
    {
        var request = CreateRegisterRequest();
        request.CpuCores = field == "cpu_cores" ? (int)value : 0;
        request.MemoryBytes = field == "memory_bytes" ? value : 0;
        request.DiskBytes = field == "disk_bytes" ? value : 0;

        await AssertAcceptedOrRejectedAsync(Client.RegisterWorkerAsync(request), isAccepted: false, field);
    }

    [Theory]
    [InlineData("")]
    [InlineData("abc")]
    [InlineData("0")]
    [InlineData("01")]
    [InlineData("-1")]
    [InlineData("+1")]
    [InlineData(" 1")]
    [InlineData("1.0")]
    [InlineData("18446744073709551616")]
    [Trait("Category", "Long")]
    public async Task Heartbeat_MalformedWorkerId_FailsWithInvalidArgument(string id)
    {
        var status = await GetFailureStatusAsync(Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = id }));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain("worker_id");
    }

    [Theory]
    [InlineData("1")]
    [InlineData("18446744073709551615")]
    public async Task Heartbeat_UnknownWorkerId_ReturnsNotOkWithTheReason(string id)
    {
        var response = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = id });

        response.Ok.Should().BeFalse();
        response.Message.Should().Contain($"worker '{id}' is not registered");
    }

    [Theory]
    [InlineData("cpu_usage_percent", 0f, 0)]
    [InlineData("cpu_usage_percent", 0.12f, 120)]
    [InlineData("cpu_usage_percent", 100f, 100_000)]
    [InlineData("cpu_usage_percent", 100.4f, 100_000)]
    [InlineData("cpu_usage_percent", 6400f, 100_000)]
    [InlineData("cpu_usage_percent", -0.0004f, 0)]
    [InlineData("cpu_usage_percent", -0.1f, null)]
    [InlineData("cpu_usage_percent", float.NaN, null)]
    [InlineData("cpu_usage_percent", float.PositiveInfinity, null)]
    [InlineData("cpu_usage_percent", float.NegativeInfinity, null)]
    [InlineData("memory_usage_percent", 2_000_000f, null)]
    [InlineData("disk_usage_percent", float.MaxValue, null)]
    [InlineData("disk_usage_percent", 99.9994f, 99_999)]
    [Trait("Category", "Long")]
    public async Task Heartbeat_UsagePercentage_IsStoredInThousandthsOrRefusedIfInvalid(string field, float percent, int? expectedMilliPercent)
    {
        await AddWorkersAsync(1);
        var heartbeat = new HeartbeatRequest { WorkerId = "1" };
        switch (field)
        {
            case "cpu_usage_percent": heartbeat.CpuUsagePercent = percent; break;
            case "memory_usage_percent": heartbeat.MemoryUsagePercent = percent; break;
            default: heartbeat.DiskUsagePercent = percent; break;
        }

        // An idempotency key makes the server write the heartbeat to the log at once.
        await AssertAcceptedOrRejectedAsync(Client.HeartbeatAsync(heartbeat, new Metadata { { "idempotency-key", "1" } }), expectedMilliPercent is not null, field);

        var load = Replication.Current.Workers[1].Load;
        new[] { load.CpuMilliPercent, load.MemoryMilliPercent, load.DiskMilliPercent }.Max().Should().Be(expectedMilliPercent ?? 0);
    }

    [Theory]
    [InlineData(0f, true)]
    [InlineData(1e12f, true)]
    [InlineData(1e13f, false)]
    [InlineData(-1f, false)]
    [InlineData(float.NaN, false)]
    [Trait("Category", "Long")]
    public async Task Heartbeat_QueryRate_IsAcceptedOnlyWithinItsBounds(float rate, bool isAccepted)
    {
        await AddWorkersAsync(1);

        await AssertAcceptedOrRejectedAsync(
            Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", QueriesPerSecond = rate }), isAccepted, "queries_per_second");
    }

    [Theory]
    [InlineData("vector_count")]
    [InlineData("memory_bytes")]
    [InlineData("active_shards")]
    [Trait("Category", "Long")]
    public async Task Heartbeat_NegativeCount_IsRefused(string field)
    {
        await AddWorkersAsync(1);
        var heartbeat = new HeartbeatRequest { WorkerId = "1" };
        heartbeat.VectorCount = field == "vector_count" ? -1 : long.MaxValue;
        heartbeat.MemoryBytes = field == "memory_bytes" ? -1 : long.MaxValue;
        heartbeat.ActiveShards = field == "active_shards" ? -1 : long.MaxValue;

        await AssertAcceptedOrRejectedAsync(Client.HeartbeatAsync(heartbeat), isAccepted: false, field);
    }

    [Fact]
    public async Task Heartbeat_FromAWorkerWithShards_ReturnsItsAssignmentsAndEpoch()
    {
        await AddWorkersAsync(3);
        var before = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2" });
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });

        var response = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "2" });

        before.Message.Should().Be("[]");
        response.Ok.Should().BeTrue();
        response.AssignmentsEpoch.Should().BeGreaterThan(before.AssignmentsEpoch);
        using var assignments = JsonDocument.Parse(response.Message);
        assignments.RootElement.GetArrayLength().Should().Be(16);
        var first = assignments.RootElement[0];
        first.GetProperty("shard_info").GetProperty("collection").GetString().Should().Be("docs");
        first.GetProperty("initial_members").GetProperty("2").GetString().Should().Be("worker-2:9191");
        first.GetProperty("bootstrap").GetBoolean().Should().BeTrue();
    }

    [Fact]
    public async Task Heartbeat_AfterAnAssignedShardHasChanged_DoesNotReturnCachedAssignments()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var before = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
        await ReportLeadershipAsync(1);

        var after = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });

        before.Message.Should().Contain("\"bootstrap\":true");
        after.Message.Should().NotContain("\"bootstrap\":true");
    }

    [Fact]
    public async Task Heartbeat_ReportsAShardThatWasNeverAssigned_ReturnsNotOkWithoutAssignments()
    {
        await AddWorkersAsync(4);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var unassignedShardId = Replication.Current.Shards.Values.First(shard => !shard.Replicas.Contains(1)).Id;

        var response = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { unassignedShardId } });

        response.Ok.Should().BeFalse();
        response.Message.Should().Contain($"shard {unassignedShardId}").And.NotStartWith("[");
    }

    private static RegisterWorkerRequest CreateRegisterRequest(string grpcAddress = "a:1", string raftAddress = "a:2") =>
        new() { GrpcAddress = grpcAddress, RaftAddress = raftAddress };

    private static async Task AssertAcceptedOrRejectedAsync<T>(AsyncUnaryCall<T> call, bool isAccepted, string field)
    {
        if (isAccepted)
        {
            await call;
            return;
        }

        var status = await GetFailureStatusAsync(call);
        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain(field);
        status.Detail.Length.Should().BeLessThan(1_000);
    }
}
