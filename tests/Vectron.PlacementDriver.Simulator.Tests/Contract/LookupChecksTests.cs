using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the contract check for GetWorker with valid and invalid answers.</summary>
public sealed class LookupChecksTests
{
    [Theory]
    [InlineData("right", "g1:1", false, 1ul, true)]
    [InlineData("wrong shard", "g1:1", true, 1ul, false)]
    [InlineData("no replica", "g9:1", false, 1ul, false)]
    public void Lookup_ShardAndAddress_AreCheckedAgainstTheRoutes(
        string vector, string address, bool otherShard, ulong epoch, bool isValid)
    {
        var scene = ContractScene.WithDocsAndLeaders();
        var owner = KeyRange.SplitWhole(2)[0].Contains(KeyHash.Of(vector)) ? 1u : 2u;

        scene.Observe(
            new GetWorkerRequest { Collection = "docs", VectorId = vector },
            new GetWorkerResponse
            {
                GrpcAddress = address,
                ShardId = otherShard ? 3 - owner : owner,
                ShardEpoch = epoch,
                LeaseExpiryUnixMs = 1,
            });

        scene.BrokenChecks.Should().Equal(isValid ? [] : ["lookup"]);
    }

    [Fact]
    public void Lookup_ReturnsADeadWorker_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();
        scene.Now += TimeSpan.FromSeconds(70);

        scene.Observe(
            new GetWorkerRequest { Collection = "docs" },
            new GetWorkerResponse { GrpcAddress = "g1:1", ShardId = 1, ShardEpoch = 1, LeaseExpiryUnixMs = 1 });

        scene.BrokenChecks.Should().Equal("lookup");
    }

    [Fact]
    public void Lookup_WithoutVectorReturnsAHigherShard_IsABreach()
    {
        var scene = ContractScene.WithDocsAndLeaders();

        scene.Observe(
            new GetWorkerRequest { Collection = "docs" },
            new GetWorkerResponse { GrpcAddress = "g1:1", ShardId = 2, ShardEpoch = 1, LeaseExpiryUnixMs = 1 });

        scene.BrokenChecks.Should().Equal("lookup");
    }
}
