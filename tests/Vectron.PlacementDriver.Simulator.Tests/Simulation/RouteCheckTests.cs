using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Simulation;
using Vectron.PlacementDriver.Simulator.Tests.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

public sealed class RouteCheckTests
{
    private readonly CollectionRoutes routes = CollectionRoutes.From(ContractFixture.CreateStatusResponse());

    [Fact]
    public void FindProblem_CorrectShardAndReplica_ReturnsNull()
    {
        var owningShardId = (uint)routes.ShardOf("v").Id;

        RouteCheck.FindProblem(routes, "v", new GetWorkerResponse { ShardId = owningShardId, GrpcAddress = "g2:1" })
            .Should().BeNull();
    }

    [Fact]
    public void FindProblem_WrongShard_ReportsTheCorrectShard()
    {
        var owningShardId = (uint)routes.ShardOf("v").Id;

        RouteCheck.FindProblem(routes, "v", new GetWorkerResponse { ShardId = 3 - owningShardId, GrpcAddress = "g2:1" })
            .Should().Contain($"belongs to shard {owningShardId}");
    }

    [Fact]
    public void FindProblem_AddressIsNotAReplica_ListsTheReplicas()
    {
        var owningShardId = (uint)routes.ShardOf("v").Id;

        RouteCheck.FindProblem(routes, "v", new GetWorkerResponse { ShardId = owningShardId, GrpcAddress = "g9:1" })
            .Should().Contain("g9:1").And.Contain("g1:1");
    }

    [Fact]
    public void FindProblem_LeaderIsNoLongerAReplica_AcceptsTheLeaderAddress()
    {
        var status = ContractFixture.CreateStatusResponse();
        foreach (var shard in status.Shards)
        {
            (shard.LeaderId, shard.LeaderGrpcAddress) = (4, "g4:1");
        }

        var routesDuringMove = CollectionRoutes.From(status);
        var owningShardId = (uint)routesDuringMove.ShardOf("v").Id;

        RouteCheck.FindProblem(routesDuringMove, "v", new GetWorkerResponse { ShardId = owningShardId, GrpcAddress = "g4:1" })
            .Should().BeNull();
        RouteCheck.FindProblem(routesDuringMove, "v", new GetWorkerResponse { ShardId = owningShardId, GrpcAddress = "g5:1" })
            .Should().Contain("g5:1");
    }
}
