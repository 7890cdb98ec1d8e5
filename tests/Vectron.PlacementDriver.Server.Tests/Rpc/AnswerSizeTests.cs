using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class AnswerSizeTests
{
    private const long LateUnixMs = 4_000_000_000_000;

    private static readonly string LongAddress = new string('w', 253) + ":1";

    [Fact]
    public void ListSizes_EqualTheLargestEncodedEntries()
    {
        var worker = new Worker
        {
            Id = uint.MaxValue,
            GrpcAddress = LongAddress,
            RaftAddress = LongAddress,
            Capabilities = [WorkerCapability.SearchOnly],
            Healthy = true,
            LastHeartbeatUnixMs = LateUnixMs,
        };
        var reranker = new Reranker
        {
            Id = uint.MaxValue,
            GrpcAddress = LongAddress,
            Healthy = true,
            LastHeartbeatUnixMs = LateUnixMs,
        };
        var state = PlacementSnapshot.Empty with { Rerankers = PlacementSnapshot.Empty.Rerankers.Add(1, reranker) };
        var name = new string('\u00e9', 127);

        var workers = new ListWorkersResponse { Workers = { WorkerListing.DescribeBriefly(worker) } };
        var collections = new ListCollectionsResponse { Collections = { name } };

        ListSizes.Of(worker).Should().Be(workers.CalculateSize());
        ListSizes.Of(reranker).Should().Be(RerankerListing.Of(state).CalculateSize());
        ListSizes.OfCollection(name).Should().Be(collections.CalculateSize());
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(1, 2)]
    [InlineData(100, 1)]
    [InlineData(int.MaxValue, 1)]
    public void Routes_ThatAreTooLong_LoseAddressesButKeepTheirLeaders(int excessBytes, int addressCount)
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 6);
        var collection = state.Collections["docs"];
        var complete = CollectionDescription.Of(state, collection);

        var limited = CollectionDescription.Of(state, collection, Math.Max(complete.CalculateSize() - excessBytes, 0));

        limited.Shards.Select(shard => shard.LeaderGrpcAddress)
            .Should().Equal(complete.Shards.Select(shard => shard.LeaderGrpcAddress));
        limited.Shards.Should().OnlyContain(shard => shard.ReplicaGrpcAddresses.Count == addressCount
            && shard.ReplicaGrpcAddresses.Contains(shard.LeaderGrpcAddress));
    }

    [Fact]
    public void Route_OfDeadReplicas_KeepsItsSearchOnlyWorker()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 1);
        var searcher = state.Workers[1] with
        {
            Id = 4,
            GrpcAddress = "searcher:1",
            Capabilities = [WorkerCapability.Backfill, WorkerCapability.SearchOnly],
            Shards = [],
            Copies = [.. state.Shards.Keys],
        };
        var dead = state.Workers.Select(each => KeyValuePair.Create(each.Key, each.Value with { Healthy = false }));
        state = state with { Workers = state.Workers.SetItems(dead).Add(4, searcher), SearchOnlyWorkerIds = [4] };
        var complete = CollectionDescription.Of(state, state.Collections["docs"]);

        var limited = CollectionDescription.Of(state, state.Collections["docs"], complete.CalculateSize() - 1);

        complete.Shards.Single().ReplicaGrpcAddresses.Should().HaveCount(4);
        limited.Shards.Single().ReplicaGrpcAddresses.Should().HaveCount(3).And.EndWith("searcher:1");
    }

    [Fact]
    public void Route_ThatEndsWithItsLeader_KeepsIt()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 1);
        var shard = state.Shards.Values.Single();
        state = state with { Shards = state.Shards.SetItem(shard.Id, shard with { LeaderId = shard.Replicas[^1] }) };

        var route = CollectionDescription.Of(state, state.Collections["docs"], maxBytes: 0).Shards.Single();

        route.ReplicaGrpcAddresses.Should().Equal(state.Workers[shard.Replicas[^1]].GrpcAddress);
    }
}
