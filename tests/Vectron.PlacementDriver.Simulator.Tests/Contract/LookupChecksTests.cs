using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>Tests the contract check for GetWorker with valid and invalid responses.</summary>
public sealed class LookupChecksTests
{
    // The vector id also labels the case. In the "no replica" case, the address belongs to none of the replicas.
    [Theory]
    [InlineData("right", "g1:1", false, 1ul, true)]
    [InlineData("wrong shard", "g1:1", true, 1ul, false)]
    [InlineData("no replica", "g9:1", false, 1ul, false)]
    public void Lookup_ShardAndAddress_AreCheckedAgainstTheRoutes(
        string vectorId, string address, bool returnsWrongShard, ulong epoch, bool isValid)
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        var owningShardId = KeyRange.SplitWhole(2)[0].Contains(KeyHash.Of(vectorId)) ? 1u : 2u;

        fixture.Observe(
            new GetWorkerRequest { Collection = "docs", VectorId = vectorId },
            new GetWorkerResponse
            {
                GrpcAddress = address,
                ShardId = returnsWrongShard ? 3 - owningShardId : owningShardId,
                ShardEpoch = epoch,
                LeaseExpiryUnixMs = 1,
            });

        fixture.FailedChecks.Should().Equal(isValid ? [] : ["lookup"]);
    }

    [Fact]
    public void Lookup_ReturnsADeadWorker_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();
        fixture.Now += TimeSpan.FromSeconds(70);

        fixture.Observe(
            new GetWorkerRequest { Collection = "docs" },
            new GetWorkerResponse { GrpcAddress = "g1:1", ShardId = 1, ShardEpoch = 1, LeaseExpiryUnixMs = 1 });

        fixture.FailedChecks.Should().Equal("lookup");
    }

    [Fact]
    public void LookupWithoutVectorId_ReturnsAShardOtherThanTheFirst_IsABreach()
    {
        var fixture = ContractFixture.WithCollectionAndLeaders();

        fixture.Observe(
            new GetWorkerRequest { Collection = "docs" },
            new GetWorkerResponse { GrpcAddress = "g1:1", ShardId = 2, ShardEpoch = 1, LeaseExpiryUnixMs = 1 });

        fixture.FailedChecks.Should().Equal("lookup");
    }
}
