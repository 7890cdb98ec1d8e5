using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Workers;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class QueryTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3);

    public QueryTests() => cluster.CreateCollection("docs");

    private Collection DocsCollection => cluster.Current.Collections["docs"];

    [Theory]
    [InlineData("a")]
    [InlineData("hello")]
    [InlineData("😀")]
    public void Find_VectorId_ReturnsTheShardThatCoversItsHash(string vectorId) =>
        ShardRouter.Find(cluster.Current, DocsCollection, vectorId).Shard.Range.Contains(KeyHash.Of(vectorId)).Should().BeTrue();

    [Fact]
    public void Find_EmptyVectorId_ReturnsTheFirstShard() =>
        ShardRouter.Find(cluster.Current, DocsCollection, "").Shard.Id.Should().Be(1);

    [Fact]
    public void Find_PrefersTheServingLeaderThenTheFirstServingReplica()
    {
        ShardRouter.Find(cluster.Current, DocsCollection, "").Worker!.Id.Should().Be(1, "no leader is known");

        cluster.SendHeartbeat(3, (1, 3));
        ShardRouter.Find(cluster.Current, DocsCollection, "").Worker!.Id.Should().Be(3);

        cluster.Register(3);
        ShardRouter.Find(cluster.Current, DocsCollection, "").Worker!.Id.Should().Be(1, "the leader has just restarted");

        cluster.MarkUnhealthy(1, 3);
        ShardRouter.Find(cluster.Current, DocsCollection, "").Worker!.Id.Should().Be(2);

        cluster.MarkUnhealthy(2);
        ShardRouter.Find(cluster.Current, DocsCollection, "").Worker.Should().BeNull();
    }

    [Fact]
    public void CollectionStatus_HasOneRowPerShard()
    {
        Array.ForEach<ulong>([1, 2, 3], id => cluster.SendHeartbeat(id, (2, 3)));

        var rows = CollectionStatus.Of(cluster.Current, DocsCollection);

        rows.Select(row => row.Shard.Id).Should().Equal(DocsCollection.Routes.ShardIds);
        rows[0].IsReady.Should().BeFalse("the shard never had a leader");
        rows[1].IsReady.Should().BeTrue();
        rows[1].Leader!.Id.Should().Be(3);
        rows[1].Targets.Select(worker => worker.Id).Should().Equal(2, 3, 1);
        cluster.MarkUnhealthy(3);
        CollectionStatus.Of(cluster.Current, DocsCollection)[1].IsReady.Should().BeFalse("the shard's leader is unhealthy");
    }

    [Fact]
    public void WorkerCollections_AreInOrdinalOrderAndOmitDeletedCollections()
    {
        cluster.CreateCollection("b");
        cluster.CreateCollection("B");
        cluster.CreateCollection("gone");
        cluster.DeleteCollection("gone");

        WorkerCollections.GetNames(cluster.Current, cluster.Worker(1)).Should().Equal("B", "b", "docs");
    }
}
