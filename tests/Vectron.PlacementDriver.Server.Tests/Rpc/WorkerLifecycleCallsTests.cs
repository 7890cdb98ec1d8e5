using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using ShardStatus = Vectron.PlacementDriver.Protocol.V1.ShardStatus;
using WorkerState = Vectron.PlacementDriver.Protocol.V1.WorkerState;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests the gRPC calls with which an operator manages workers.</summary>
public sealed class WorkerLifecycleCallsTests : ServiceFixture
{
    [Fact]
    public async Task DrainWorker_ValidWorker_IsListedAsDrainingUntilUndrained()
    {
        await AddWorkersAsync(2);

        (await Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" })).Success.Should().BeTrue();
        (await ListWorkersAsync())[0].State.Should().Be(WorkerState.Draining);
        await CreateAdminClient().UndrainWorkerAsync(new UndrainWorkerRequest { WorkerId = "1" });

        (await ListWorkersAsync())[0].State.Should().Be(WorkerState.Ready);
    }

    [Fact]
    public async Task DrainWorker_NoOtherWorkerCanTakeTheReplicas_FailsWithFailedPrecondition()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });

        var status = await GetFailureStatusAsync(Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = "1" }));

        status.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        status.Detail.Should().Contain("replicas have nowhere to go (16 of 16)").And.Contain("add a worker");
    }

    [Fact]
    public async Task RemoveWorker_SucceedsOnlyIfTheWorkerHasNoReplicas()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "d:1", RaftAddress = "d:2" });

        var refusal = await GetFailureStatusAsync(Client.RemoveWorkerAsync(new RemoveWorkerRequest { WorkerId = "1" }));
        (await Client.RemoveWorkerAsync(new RemoveWorkerRequest { WorkerId = "4" })).Success.Should().BeTrue();

        refusal.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        (await ListWorkersAsync()).Should().HaveCount(3);
        var heartbeat = await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "4" });
        heartbeat.Ok.Should().BeFalse();
        heartbeat.Message.Should().Contain("was removed by an operator");
    }

    [Theory]
    [InlineData("", StatusCode.InvalidArgument)]
    [InlineData("x", StatusCode.InvalidArgument)]
    [InlineData("9", StatusCode.NotFound)]
    public async Task EveryCall_UnknownOrInvalidWorkerId_FailsWithTheReason(string id, StatusCode expected)
    {
        var statuses = new[]
        {
            await GetFailureStatusAsync(Client.DrainWorkerAsync(new DrainWorkerRequest { WorkerId = id })),
            await GetFailureStatusAsync(Client.RemoveWorkerAsync(new RemoveWorkerRequest { WorkerId = id })),
            await GetFailureStatusAsync(CreateAdminClient().UndrainWorkerAsync(new UndrainWorkerRequest { WorkerId = id })),
            await GetFailureStatusAsync(CreateAdminClient().SetMaintenanceAsync(new SetMaintenanceRequest { WorkerId = id })),
            await GetFailureStatusAsync(CreateAdminClient().DeclareDiskLostAsync(new DeclareDiskLostRequest { WorkerId = id })),
        };

        statuses.Should().OnlyContain(status => status.StatusCode == expected)
            .And.OnlyContain(status => status.Detail.Contains("worker"));
    }

    [Fact]
    public async Task SetMaintenance_EndTime_IsListedIfInTheFutureAndRefusedIfInThePast()
    {
        await AddWorkersAsync(1);
        var untilUnixMs = StartTime.AddMinutes(5).ToUnixTimeMilliseconds();

        await CreateAdminClient().SetMaintenanceAsync(new SetMaintenanceRequest { WorkerId = "1", UntilUnixMs = untilUnixMs });
        var pastTimeStatus = await GetFailureStatusAsync(CreateAdminClient().SetMaintenanceAsync(new SetMaintenanceRequest { WorkerId = "1", UntilUnixMs = 1 }));

        (await ListWorkersAsync())[0].Metadata["maintenance_until_unix_ms"].Should().Be($"{untilUnixMs}");
        pastTimeStatus.StatusCode.Should().Be(StatusCode.InvalidArgument);

        // The 1 in the message is the rejected value.
        pastTimeStatus.Detail.Should().StartWith("until_unix_ms 1 must be 0, or later than now");
    }

    [Fact]
    public async Task DeclareDiskLost_WorkerWithReplicas_IsListedAsDown()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });

        await CreateAdminClient().DeclareDiskLostAsync(new DeclareDiskLostRequest { WorkerId = "1" });

        var worker = (await ListWorkersAsync())[0];
        worker.Healthy.Should().BeFalse();
        worker.Metadata["down"].Should().Be("disk lost");
        (await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "worker-1:9090", RaftAddress = "worker-1:9191" }))
            .WorkerId.Should().Be("2");
    }

    [Fact]
    public async Task DescribeWorkers_IsPagedAndListsAbsentWorkersOnRequest()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(2);
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "d:1", RaftAddress = "d:2", Zone = "z" });
        await Client.RemoveWorkerAsync(new RemoveWorkerRequest { WorkerId = "4" });

        var firstPage = await CreateAdminClient().DescribeWorkersAsync(new DescribeWorkersRequest { Limit = 2 });
        var secondPage = await CreateAdminClient().DescribeWorkersAsync(new DescribeWorkersRequest { Limit = 2, AfterWorkerId = "2" });
        var absentPage = await CreateAdminClient().DescribeWorkersAsync(new DescribeWorkersRequest { Absent = true });

        firstPage.Workers.Select(worker => worker.WorkerId).Should().Equal("1", "2");
        firstPage.More.Should().BeTrue();
        firstPage.Workers[1].Should().BeEquivalentTo(new { State = "ready", Replicas = 16, Leaders = 16, Healthy = true });
        secondPage.Workers.Select(worker => worker.WorkerId).Should().Equal("3");
        secondPage.More.Should().BeFalse();
        absentPage.Workers.Should().ContainSingle().Which.Should().BeEquivalentTo(new { WorkerId = "4", State = "removed", Zone = "z" });
        (await GetFailureStatusAsync(CreateAdminClient().DescribeWorkersAsync(new DescribeWorkersRequest { Limit = 1_001 }))).Detail
            .Should().Be("limit 1001 must be from 0 to 1000");
    }

    [Fact]
    public async Task Heartbeat_OneShardListedTwiceAndAnotherOmitted_RecordsTheOmittedShardAsStopped()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);
        var shards = Replication.Current.Workers[1].Shards.ToArray();

        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", RunningShards = { shards[..^1], shards[0] } });

        Replication.Current.Workers[1].StoppedShards.Select(stopped => stopped.ShardId).Should().Equal(shards[^1]);
    }

    [Fact]
    public async Task ListWorkersForCollection_ListsServingWorkersAndSearchOnlyWorkersThatRunAShard()
    {
        await AddWorkersAsync(4);
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "s:1",
            RaftAddress = "s:2",
            Capabilities = { "search_only", "backfill" },
        });
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "5" });
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        Replication.Apply(new DrainWorker(1));

        var before = await ListWorkerAddressesAsync("docs");
        await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "5", RunningShards = { 3 } });
        MarkSilent(2);
        var after = await ListWorkerAddressesAsync("docs");

        before.Should().Equal("worker-1:9090", "worker-2:9090", "worker-3:9090", "worker-4:9090");
        after.Should().Equal("worker-1:9090", "worker-3:9090", "worker-4:9090", "s:1");
        var shards = (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards;
        shards.Should().OnlyContain(shard => EndsWithSearchOnlyWorker(shard) == (shard.ShardId == 3));
    }

    [Fact]
    public async Task ListWorkersForCollection_UnknownCollectionOrNoHealthyReplica_FailsWithTheReason()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        MarkSilent(1);

        (await GetFailureStatusAsync(Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = "x" })))
            .Should().Be(new Status(StatusCode.NotFound, "collection 'x' not found"));
        (await GetFailureStatusAsync(Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = "docs" })))
            .Should().Be(new Status(StatusCode.Unavailable, "collection 'docs' has no healthy replica"));
        (await GetFailureStatusAsync(Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest())))
            .StatusCode.Should().Be(StatusCode.InvalidArgument);
    }

    private static bool EndsWithSearchOnlyWorker(ShardStatus shard) =>
        shard.ReplicaGrpcAddresses.Count == shard.Replicas.Count + 1 && shard.ReplicaGrpcAddresses[^1] == "s:1";

    private void MarkSilent(ulong id)
    {
        var lastHeartbeatMs = Replication.Current.Workers[id].LastHeartbeatUnixMs;
        Time.Advance(TimeSpan.FromSeconds(30));
        Replication.Apply(new MarkWorkersUnhealthy([new SilentWorker(id, lastHeartbeatMs)]));
        Replication.Current.Workers[id].Healthy.Should().BeFalse();
    }

    private async Task<IEnumerable<string>> ListWorkerAddressesAsync(string collection) =>
        (await Client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = collection })).GrpcAddresses;

    private async Task<IList<WorkerInfo>> ListWorkersAsync() => (await Client.ListWorkersAsync(new ListWorkersRequest())).Workers;

    private WorkerService.WorkerServiceClient CreateAdminClient() => new(Server.Channel);
}
