namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the contract check for GetCollectionStatus with valid and invalid responses.</summary>
public sealed class CollectionStatusCheckTests
{
    [Theory]
    [InlineData("leader without address")]
    [InlineData("ready without leader")]
    [InlineData("known leader omitted")]
    [InlineData("address of another worker")]
    [InlineData("address of an unknown worker")]
    [InlineData("no address")]
    [InlineData("duplicate replica")]
    [InlineData("different distance metric")]
    public void CollectionStatus_InvalidResponse_IsABreach(string defect)
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var status = ContractFixture.CreateStatusResponse();
        var shard = status.Shards[0];
        switch (defect)
        {
            case "leader without address":
                shard.LeaderGrpcAddress = "";
                break;
            case "ready without leader":
                shard.LeaderId = 0;
                break;
            case "known leader omitted":
                shard.LeaderId = 0;
                shard.LeaderGrpcAddress = "";
                shard.Ready = false;
                break;
            case "address of another worker":
                shard.ReplicaGrpcAddresses[0] = "g2:1";
                break;
            case "address of an unknown worker":
                shard.ReplicaGrpcAddresses[2] = "g9:1";
                break;
            case "no address":
                shard.ReplicaGrpcAddresses.Clear();
                break;
            case "duplicate replica":
                shard.Replicas[2] = 1;
                break;
            default:
                status.Distance = "dot";
                break;
        }

        fixture.Observe(ContractFixture.CreateStatusRequest(), status);

        fixture.FailedChecks.Should().Equal("collection-status");
    }

    [Fact]
    public void CollectionStatus_RoutesOmitTheLeader_IsAccepted()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var status = ContractFixture.CreateStatusResponse();
        status.Shards[0].ReplicaGrpcAddresses.RemoveAt(0);
        status.Shards[0].LeaderGrpcAddress = "g2:1";

        fixture.Observe(ContractFixture.CreateStatusRequest(), status);

        fixture.Breaches.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void CollectionStatus_ListsDeadWorkers_IsABreachUnlessAllAreDead(bool isOneWorkerAlive)
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Now += TimeSpan.FromSeconds(70);
        if (isOneWorkerAlive)
        {
            fixture.ObserveHeartbeat(1, ContractFixture.CreateAssignments(bootstrap: false, leader: 1));
        }

        fixture.Observe(ContractFixture.CreateStatusRequest(), ContractFixture.CreateStatusResponse());

        fixture.FailedChecks.Should().Equal(isOneWorkerAlive ? ["collection-status"] : []);
    }
}
