using System.Text.Json.Nodes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the checks of lists in which worker 3 has a new node id.</summary>
public sealed class NodeIdCheckTests
{
    private const ulong SecondId = (2UL << 32) | 3;
    private const ulong ThirdId = (3UL << 32) | 3;

    private readonly ContractFixture fixture = ContractFixture.WithCollectionAndLeaders();

    [Fact]
    public void ValidLists_AreAccepted()
    {
        Register("rejoin", "full_snapshots");

        fixture.ObserveHeartbeat(3, CreateList(SecondId, nodeId: SecondId));
        fixture.ObserveHeartbeat(1, CreateList(SecondId, nodeId: null));

        fixture.Breaches.Should().BeEmpty();
    }

    [Theory]
    [InlineData(SecondId, null)]
    [InlineData(SecondId, ThirdId)]
    [InlineData(3UL, SecondId)]
    [InlineData(3UL, 3UL)]
    public void NodeId_ThatIsPlainOrDiffersFromReplicas_IsABreach(ulong replicaId, ulong? nodeId)
    {
        Register("rejoin", "full_snapshots");

        fixture.ObserveHeartbeat(3, CreateList(replicaId, nodeId));

        fixture.FailedChecks.Should().Equal("node-ids");
    }

    [Theory]
    [InlineData("rejoin")]
    [InlineData("full_snapshots")]
    public void NodeId_ForAWorkerWithOneOfTheTwoCapabilities_IsABreach(string capability)
    {
        Register(capability);

        fixture.ObserveHeartbeat(3, CreateList(SecondId, SecondId));

        fixture.FailedChecks.Should().Equal("node-ids");
    }

    [Fact]
    public void NodeId_ThatGoesBackwards_IsABreach()
    {
        Register("rejoin", "full_snapshots");
        fixture.ObserveHeartbeat(3, CreateList(ThirdId, ThirdId));

        fixture.ObserveHeartbeat(3, CreateList(SecondId, SecondId));

        fixture.FailedChecks.Should().Equal("node-ids");
    }

    private static JsonArray CreateList(ulong replicaId, ulong? nodeId)
    {
        var list = ContractFixture.CreateAssignments(bootstrap: false, leader: 1, epoch: 3);
        var item = list[0]!;
        item["shard_info"]!["replicas"] = new JsonArray(1, 2, replicaId);
        item["initial_members"] = new JsonObject { ["1"] = "r1:1", ["2"] = "r2:1", [$"{replicaId}"] = "r3:1" };
        if (nodeId is not null)
        {
            item["node_id"] = nodeId;
        }

        return list;
    }

    private void Register(params string[] capabilities) => fixture.Observe(
        new RegisterWorkerRequest { GrpcAddress = "g3:1", RaftAddress = "r3:1", Capabilities = { capabilities } },
        new RegisterWorkerResponse { WorkerId = "3", Success = true });
}
