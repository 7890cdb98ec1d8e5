using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>
/// Tests the contract checks, mostly by feeding them invalid responses. Each test name begins with the check that it
/// covers; "Status" is the check of gRPC status codes. Assignment lists are tested elsewhere.
/// </summary>
public sealed class ResponseChecksTests
{
    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("01")]
    [InlineData("-1")]
    [InlineData("worker-4")]
    public void Registration_MalformedWorkerId_IsABreach(string id)
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveRegistration(4, id);

        fixture.FailedChecks.Should().Equal("registration");
    }

    [Theory]
    [InlineData(4, "1")]
    [InlineData(1, "4")]
    public void Registration_IdReusedOrChanged_IsABreach(int worker, string id)
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveRegistration(worker, id);

        fixture.FailedChecks.Should().Equal("registration");
    }

    [Fact]
    public void Heartbeat_RegisteredWorkerRefused_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.Observe(new HeartbeatRequest { WorkerId = "1" }, new HeartbeatResponse { Message = "who are you" });

        fixture.FailedChecks.Should().Equal("heartbeat-accepted");
    }

    [Fact]
    public void Heartbeat_RefusedAfterASilentRestore_IsABreachOnlyIfTheOlderStateKnowsTheWorker()
    {
        var fixture = ContractFixture.WithWorkers();
        fixture.RecordBackup();
        fixture.Observe(
            new RegisterWorkerRequest { GrpcAddress = "later:6201", RaftAddress = "later:7201" },
            new RegisterWorkerResponse { WorkerId = "9", Success = true });
        fixture.RecordSilentRestore();

        fixture.Observe(new HeartbeatRequest { WorkerId = "9" }, new HeartbeatResponse { Message = "who are you" });
        fixture.Breaches.Should().BeEmpty();
        fixture.Observe(new HeartbeatRequest { WorkerId = "1" }, new HeartbeatResponse { Message = "who are you" });

        fixture.FailedChecks.Should().Equal("heartbeat-accepted");
    }

    [Fact]
    public void Heartbeat_UnknownWorkerAccepted_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveHeartbeat(9, []);

        fixture.FailedChecks.Should().Equal("heartbeat-accepted");
    }

    [Fact]
    public void Heartbeat_ReportsAShardThatWasNeverAssigned_MayBeRefusedWithAReason()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.Observe(
            new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } },
            new HeartbeatResponse { Message = "shard 77 was never assigned to worker 1" });

        fixture.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void Status_ExistingCollectionNotFound_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();

        fixture.ObserveError(ContractFixture.CreateStatusRequest(), StatusCode.NotFound);

        fixture.FailedChecks.Should().Equal("status");
    }

    [Fact]
    public void Status_DeletedCollectionStillServed_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Observe(new DeleteCollectionRequest { Name = "docs" }, new DeleteCollectionResponse { Success = true });

        fixture.Observe(ContractFixture.CreateStatusRequest(), ContractFixture.CreateStatusResponse());

        fixture.FailedChecks.Should().Contain("status");
    }

    [Fact]
    public void Status_CreationRetriedAfterFailover_MayReturnAlreadyExists()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveError(
            new CreateCollectionRequest { Name = "docs", Dimension = 4 }, StatusCode.AlreadyExists, attempts: 2);
        fixture.Observe(new ListCollectionsRequest(), new ListCollectionsResponse { Collections = { "docs" } });

        fixture.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void Status_UnavailableAfterAllRetries_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveError(new ListWorkersRequest(), StatusCode.Unavailable, attempts: 50);

        fixture.FailedChecks.Should().Equal("status");
    }

    [Fact]
    public void Status_RequiredMethodIsUnimplemented_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();

        fixture.ObserveError(new DrainWorkerRequest { WorkerId = "1" }, StatusCode.Unimplemented);

        fixture.FailedChecks.Should().Equal("status");
    }

    [Fact]
    public void KeyRanges_GapOrOverlap_IsABreach()
    {
        var fixture = ContractFixture.WithWorkers();
        var status = ContractFixture.CreateStatusResponse();
        status.Shards[1].KeyRangeStart++;

        fixture.Observe(ContractFixture.CreateStatusRequest(), status);

        fixture.FailedChecks.Should().Contain("key-ranges");
    }

    [Fact]
    public void ShardIds_DifferFromTheRecordedResponse_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var recorded = ContractFixture.CreateStatusResponse();
        recorded.Shards[0].ShardId = 17;

        fixture.Observe(ContractFixture.CreateStatusRequest(), ContractFixture.CreateStatusResponse(), recorded);

        fixture.FailedChecks.Should().Equal("shard-ids");
    }

    [Theory]
    [InlineData("")]
    [InlineData("docs,docs")]
    [InlineData("docs,ghosts")]
    public void CollectionList_MissingDuplicateOrExtraName_IsABreach(string names)
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();

        fixture.Observe(
            new ListCollectionsRequest(),
            new ListCollectionsResponse { Collections = { names.Split(',', StringSplitOptions.RemoveEmptyEntries) } });

        fixture.FailedChecks.Should().Equal("collection-list");
    }

    [Fact]
    public void WorkerList_ValidResponse_IsAccepted()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();

        fixture.Observe(new ListWorkersRequest(), ContractFixture.CreateWorkerList());

        fixture.Breaches.Should().BeEmpty();
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("address")]
    [InlineData("role")]
    [InlineData("state")]
    public void WorkerList_InvalidResponse_IsABreach(string defect)
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var workers = ContractFixture.CreateWorkerList();
        switch (defect)
        {
            case "missing":
                workers.Workers.RemoveAt(1);
                break;
            case "address":
                workers.Workers[0].RaftAddress = "elsewhere:1";
                break;
            case "role":
                workers.Workers[0].Metadata.Clear();
                break;
            default:
                workers.Workers[0].State = WorkerState.Joining;
                break;
        }

        fixture.Observe(new ListWorkersRequest(), workers);

        fixture.FailedChecks.Should().Equal("worker-list");
    }

    [Fact]
    public void WorkerHealth_DeadWorkerShownHealthy_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Now += TimeSpan.FromSeconds(70);

        fixture.Observe(new ListWorkersRequest(), ContractFixture.CreateWorkerList());

        fixture.FailedChecks.Should().Equal("worker-health");
    }

    [Fact]
    public void WorkerHealth_LiveWorkerShownUnhealthy_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var workers = ContractFixture.CreateWorkerList();
        workers.Workers[2].Healthy = false;

        fixture.Observe(new ListWorkersRequest(), workers);

        fixture.FailedChecks.Should().Equal("worker-health");
    }
}
