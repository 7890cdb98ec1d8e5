using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests the gRPC calls for placement rules and rebalancing.</summary>
public sealed class CollectionPlacementCallsTests : ServiceFixture
{
    [Fact]
    public async Task GetPlacement_AfterSetPlacement_ReturnsTheNewRules()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        (await CreateCollectionClient().GetPlacementAsync(new GetPlacementRequest { Collection = "docs" }))
            .Should().Be(new PlacementRules { ReplicationFactor = 3 });

        var rules = new PlacementRules { ReplicationFactor = 5, RequiredCapabilities = { "gpu" }, UseZones = { "a", "b" }, AvoidZones = { "c" } };
        (await CreateCollectionClient().SetPlacementAsync(new SetPlacementRequest { Collection = "docs", Rules = rules })).Revision.Should().BePositive();

        (await CreateCollectionClient().GetPlacementAsync(new GetPlacementRequest { Collection = "docs" })).Should().Be(rules);
    }

    [Fact]
    public async Task SetPlacement_InvalidRequest_FailsWithTheReason()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var evenFactorRequest = new SetPlacementRequest { Collection = "docs", Rules = new PlacementRules { ReplicationFactor = 4 } };

        (await GetFailureStatusAsync(CreateCollectionClient().SetPlacementAsync(evenFactorRequest))).StatusCode.Should().Be(StatusCode.InvalidArgument);
        (await GetFailureStatusAsync(CreateCollectionClient().SetPlacementAsync(new SetPlacementRequest { Collection = "docs" })))
            .Detail.Should().Be("rules are required");
        (await GetFailureStatusAsync(CreateCollectionClient().SetPlacementAsync(new SetPlacementRequest { Collection = "none", Rules = new PlacementRules { ReplicationFactor = 3 } })))
            .StatusCode.Should().Be(StatusCode.NotFound);
        (await GetFailureStatusAsync(CreateCollectionClient().GetPlacementAsync(new GetPlacementRequest { Collection = "none" })))
            .StatusCode.Should().Be(StatusCode.NotFound);
    }

    [Fact]
    public async Task Rebalance_OfABalancedCluster_StartsNothing() =>
        (await Client.RebalanceAsync(new RebalanceRequest())).Started.Should().BeFalse();

    [Fact]
    public async Task Rebalance_AfterWorkersJoined_StartsMovesToTheNewWorkers()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            await ReportLeadershipAsync(id);
        }

        for (var number = 4; number <= 6; number++)
        {
            await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"worker-{number}:9090", RaftAddress = $"worker-{number}:9191" });
            await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{number}" });
        }

        Replication.Current.MovingShards.Should().BeEmpty("the clock has not advanced, so the scheduler has started no move");

        (await Client.RebalanceAsync(new RebalanceRequest())).Started.Should().BeTrue();

        Replication.Current.MovingShards.Select(id => Replication.Current.Shards[id].Move!).Should().NotBeEmpty()
            .And.OnlyContain(move => move.Kind == MoveKind.Rebalance && move.SourceId <= 3 && move.TargetId >= 4);
    }

    [Fact]
    public async Task Rebalance_OfAFrozenOrPausedCluster_FailsWithTheReason()
    {
        Replication.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        (await GetFailureStatusAsync(Client.RebalanceAsync(new RebalanceRequest()))).Detail.Should().Be("rebalancing is paused: resume it first");

        Replication.Apply(new DeclareRestore("an old backup"));

        (await GetFailureStatusAsync(Client.RebalanceAsync(new RebalanceRequest()))).Detail.Should()
            .StartWith("nothing can be rebalanced while the cluster is frozen");
    }

    private CollectionService.CollectionServiceClient CreateCollectionClient() => new(Server.Channel);
}
