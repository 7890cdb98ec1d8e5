using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>
/// Tests the contract checks for everything but assignment lists, mostly by feeding them invalid answers.
/// </summary>
public sealed class AnswerChecksTests
{
    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("01")]
    [InlineData("-1")]
    [InlineData("worker-4")]
    public void Registration_IdNotDecimal_IsABreach(string id)
    {
        var scene = ContractScene.WithWorkers();

        scene.Register(4, id);

        scene.BrokenChecks.Should().Equal("registration");
    }

    [Theory]
    [InlineData(4, "1")]
    [InlineData(1, "4")]
    public void Registration_IdOfAnotherAddress_IsABreach(int worker, string id)
    {
        var scene = ContractScene.WithWorkers();

        scene.Register(worker, id);

        scene.BrokenChecks.Should().Equal("registration");
    }

    [Fact]
    public void Heartbeat_RegisteredWorkerRefused_IsABreach()
    {
        var scene = ContractScene.WithWorkers();

        scene.Observe(new HeartbeatRequest { WorkerId = "1" }, new HeartbeatResponse { Message = "who are you" });

        scene.BrokenChecks.Should().Equal("heartbeat-accepted");
    }

    [Fact]
    public void Heartbeat_UnknownWorkerAccepted_IsABreach()
    {
        var scene = ContractScene.WithWorkers();

        scene.Beat(9, []);

        scene.BrokenChecks.Should().Equal("heartbeat-accepted");
    }

    [Fact]
    public void Heartbeat_ShardOfAnotherDriver_MayBeRefusedWithAReason()
    {
        var scene = ContractScene.WithWorkers();

        scene.Observe(
            new HeartbeatRequest { WorkerId = "1", RunningShards = { 77 } },
            new HeartbeatResponse { Message = "shard 77 was never assigned to worker 1" });

        scene.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void Status_ExistingCollectionNotFound_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();

        scene.Refuse(ContractScene.StatusRequest(), StatusCode.NotFound);

        scene.BrokenChecks.Should().Equal("status");
    }

    [Fact]
    public void Status_DeletedCollectionStillServed_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        scene.Observe(new DeleteCollectionRequest { Name = "docs" }, new DeleteCollectionResponse { Success = true });

        scene.Observe(ContractScene.StatusRequest(), ContractScene.Status());

        scene.BrokenChecks.Should().Contain("status");
    }

    [Fact]
    public void Status_CreationRetriedAfterFailover_MayReturnAlreadyExists()
    {
        var scene = ContractScene.WithWorkers();

        scene.Refuse(
            new CreateCollectionRequest { Name = "docs", Dimension = 4 }, StatusCode.AlreadyExists, attempts: 2);
        scene.Observe(new ListCollectionsRequest(), new ListCollectionsResponse { Collections = { "docs" } });

        scene.Breaches.Should().BeEmpty();
    }

    [Fact]
    public void Status_UnavailableAfterAllRetries_IsABreach()
    {
        var scene = ContractScene.WithWorkers();

        scene.Refuse(new ListWorkersRequest(), StatusCode.Unavailable, attempts: 50);

        scene.BrokenChecks.Should().Equal("status");
    }

    [Fact]
    public void Status_Unimplemented_IsABreachUnlessAllowed()
    {
        var scene = ContractScene.WithWorkers();

        scene.Refuse(new DrainWorkerRequest { WorkerId = "1" }, StatusCode.Unimplemented);

        scene.BrokenChecks.Should().Equal("status");
    }

    [Fact]
    public void KeyRanges_GapOrOverlap_IsABreach()
    {
        var scene = ContractScene.WithWorkers();
        var status = ContractScene.Status();
        status.Shards[1].KeyRangeStart++;

        scene.Observe(ContractScene.StatusRequest(), status);

        scene.BrokenChecks.Should().Contain("key-ranges");
    }

    [Fact]
    public void ShardIds_DifferFromRecording_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var recorded = ContractScene.Status();
        recorded.Shards[0].ShardId = 17;

        scene.Observe(ContractScene.StatusRequest(), ContractScene.Status(), recorded);

        scene.BrokenChecks.Should().Equal("shard-ids");
    }

    [Theory]
    [InlineData("")]
    [InlineData("docs,docs")]
    [InlineData("docs,ghosts")]
    public void CollectionList_MissingDuplicateOrExtraName_IsABreach(string names)
    {
        var scene = ContractScene.WithDocsAndLeaders();

        scene.Observe(
            new ListCollectionsRequest(),
            new ListCollectionsResponse { Collections = { names.Split(',', StringSplitOptions.RemoveEmptyEntries) } });

        scene.BrokenChecks.Should().Equal("collection-list");
    }

    [Fact]
    public void WorkerList_ValidAnswer_IsAccepted()
    {
        var scene = ContractScene.WithDocsAndLeaders();

        scene.Observe(new ListWorkersRequest(), ContractScene.Workers());

        scene.Breaches.Should().BeEmpty();
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("address")]
    [InlineData("role")]
    [InlineData("state")]
    public void WorkerList_InvalidAnswer_IsABreach(string what)
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var workers = ContractScene.Workers();
        switch (what)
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

        scene.Observe(new ListWorkersRequest(), workers);

        scene.BrokenChecks.Should().Equal("worker-list");
    }

    [Fact]
    public void WorkerHealth_DeadWorkerShownHealthy_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        scene.Now += TimeSpan.FromSeconds(70);

        scene.Observe(new ListWorkersRequest(), ContractScene.Workers());

        scene.BrokenChecks.Should().Equal("worker-health");
    }

    [Fact]
    public void WorkerHealth_LiveWorkerShownUnhealthy_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var workers = ContractScene.Workers();
        workers.Workers[2].Healthy = false;

        scene.Observe(new ListWorkersRequest(), workers);

        scene.BrokenChecks.Should().Equal("worker-health");
    }
}
