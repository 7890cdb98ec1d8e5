using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RoutingCallsTests : ServiceFixture
{
    [Theory]
    [InlineData("a", 12638187200555641996UL)]
    [InlineData("hello", 11831194018420276491UL)]
    public async Task GetWorker_WithAVectorId_ReturnsTheShardThatCoversItsHash(string vectorId, ulong hash)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(3);
        var shards = (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards;

        var response = await Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = vectorId });

        response.ShardId.Should().Be(
            shards.Single(shard => new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd).Contains(hash)).ShardId);
        response.GrpcAddress.Should().Be("worker-3:9090");
        response.ShardEpoch.Should().Be(1);
        response.LeaseExpiryUnixMs.Should().Be(Time.GetUtcNow().AddSeconds(20).ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task GetWorker_WithoutAVectorId_ReturnsTheShardWithTheLowestId()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "one", Dimension = 4 });
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "two", Dimension = 4 });

        var response = await Client.GetWorkerAsync(new GetWorkerRequest { Collection = "two" });

        response.ShardId.Should().Be(17);
    }

    [Fact]
    public async Task GetWorker_WithAOneMebibyteVectorId_Succeeds()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });

        var response = await Client.GetWorkerAsync(
            new GetWorkerRequest { Collection = "docs", VectorId = new string('v', 1_048_576) });

        response.GrpcAddress.Should().Be("worker-1:9090");
    }

    [Fact]
    public async Task GetWorker_WhenTheShardLeaderIsSilent_ReturnsAHealthyReplicaOrFailsIfNoneExists()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);
        AdvanceTimeAndMarkUnhealthy(TimeSpan.FromSeconds(31), 1);

        var response = await Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "v" });
        response.GrpcAddress.Should().NotBe("worker-1:9090");

        AdvanceTimeAndMarkUnhealthy(TimeSpan.Zero, 2, 3);
        var status = await GetFailureStatusAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "v" }));
        status.StatusCode.Should().Be(StatusCode.Unavailable);
        status.Detail.Should().Contain("no healthy replica");
    }

    private void AdvanceTimeAndMarkUnhealthy(TimeSpan elapsed, params ulong[] workerIds)
    {
        Time.Advance(elapsed);
        var silentWorkers = workerIds.Select(id => new SilentWorker(id, Replication.Current.Workers[id].LastHeartbeatUnixMs));
        Replication.Apply(new MarkWorkersUnhealthy([.. silentWorkers])).IsAccepted.Should().BeTrue();
    }
}
