namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the contract check for GetCollectionStatus with valid and invalid answers.</summary>
public sealed class CollectionStatusCheckTests
{
    [Theory]
    [InlineData("leader without address")]
    [InlineData("ready without leader")]
    [InlineData("leader forgotten")]
    [InlineData("address of another worker")]
    [InlineData("address of an unknown worker")]
    [InlineData("no address")]
    [InlineData("replica twice")]
    [InlineData("other distance")]
    public void CollectionStatus_InvalidAnswer_IsABreach(string what)
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var status = ContractScene.Status();
        var shard = status.Shards[0];
        switch (what)
        {
            case "leader without address":
                shard.LeaderGrpcAddress = "";
                break;
            case "ready without leader":
                shard.LeaderId = 0;
                break;
            case "leader forgotten":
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
            case "replica twice":
                shard.Replicas[2] = 1;
                break;
            default:
                status.Distance = "dot";
                break;
        }

        scene.Observe(ContractScene.StatusRequest(), status);

        scene.BrokenChecks.Should().Equal("collection-status");
    }

    [Fact]
    public void CollectionStatus_RoutesOmitTheLeader_IsAccepted()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var status = ContractScene.Status();
        status.Shards[0].ReplicaGrpcAddresses.RemoveAt(0);
        status.Shards[0].LeaderGrpcAddress = "g2:1";

        scene.Observe(ContractScene.StatusRequest(), status);

        scene.Breaches.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void CollectionStatus_ListsDeadWorkers_IsABreachUnlessAllAreDead(bool isOneAlive)
    {
        var scene = ContractScene.WithDocsAndLeaders();
        scene.Now += TimeSpan.FromSeconds(70);
        if (isOneAlive)
        {
            scene.Beat(1, ContractScene.Docs(bootstrap: false, leader: 1));
        }

        scene.Observe(ContractScene.StatusRequest(), ContractScene.Status());

        scene.BrokenChecks.Should().Equal(isOneAlive ? ["collection-status"] : []);
    }
}
