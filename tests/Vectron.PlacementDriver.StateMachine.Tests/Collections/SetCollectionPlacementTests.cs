using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

public sealed class SetCollectionPlacementTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void PlacementRules_SetOnAnExistingCollection_MoveReplicasToMatchingWorkers()
    {
        var (cluster, workers) = MoveTestCluster.Create(4);
        for (var number = 5; number <= 8; number++)
        {
            cluster.Register(number, number == 8 ? "c" : "b", "gpu");
        }

        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement(["gpu"], [], ["c"]), Forced: false))
            .IsAccepted.Should().BeTrue();
        workers.RunFor(7_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.All(id => id >= 5 && id <= 7));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void ReplicationFactor_RaisedThenLowered_AddsThenRemovesReplicas()
    {
        var (cluster, workers) = MoveTestCluster.Create(6);
        cluster.Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: false))
            .IsAccepted.Should().BeTrue();
        workers.RunFor(3_600_000);
        cluster.ShouldBeHealthy(workers);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length == 5);

        cluster.Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false))
            .IsAccepted.Should().BeTrue();
        workers.RunFor(3_600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length == 3);
    }

    [Fact]
    public void ReplicationFactor_Lowered_KeepsReplicasInEveryZone()
    {
        var cluster = TestCluster.WithWorkers(0, MoveTestCluster.Settings with { ShardsPerCollection = 1, ReplicationFactor = 5 });
        string[] zones = ["a", "a", "a", "b", "c"];
        for (var number = 1; number <= zones.Length; number++)
        {
            cluster.Register(number, zones[number - 1]);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        cluster.Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false))
            .IsAccepted.Should().BeTrue();
        workers.RunFor(3_600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Select(id => cluster.Worker(id).Location.Zone).Should().BeEquivalentTo("a", "b", "c");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void ReplicationFactor_LoweredWithNewRules_RemovesOnlyTheReplicasThatBreakTheRules()
    {
        var cluster = TestCluster.WithWorkers(0, MoveTestCluster.Settings with { ShardsPerCollection = 1, ReplicationFactor = 5 });
        for (var number = 1; number <= 8; number++)
        {
            cluster.Register(number, "", number is 3 or 4 or 5 or 6 or 7 or 8 ? ["gpu"] : []);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        cluster.Shard(1).Replicas.Should().BeEquivalentTo([1UL, 2UL, 3UL, 4UL, 5UL]);
        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement(["gpu"], [], []), Forced: false)).IsAccepted.Should().BeTrue();
        workers.RunFor(3_600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Should().BeEquivalentTo([3UL, 4UL, 5UL]);
        workers.AddedReplicaCount.Should().Be(0);
    }

    [Theory]
    [InlineData(0, false, "replication_factor 0 must be from 1 to 7")]
    [InlineData(8, true, "replication_factor 8 must be from 1 to 7")]
    [InlineData(4, false, "replication_factor 4 must be odd")]
    public void ReplicationFactor_OutOfRangeOrEven_IsRefused(int replicationFactor, bool isForced, string expectedError)
    {
        var (cluster, _) = MoveTestCluster.Create(3);

        var outcome =
            cluster.Apply(new SetCollectionPlacement("docs", replicationFactor, CollectionPlacement.Default, isForced));

        outcome.Reason.Should().Be(RejectionReason.InvalidArgument);
        outcome.Message.Should().StartWith(expectedError);
    }

    [Fact]
    public void ReplicationFactor_EvenAndForced_IsAccepted()
    {
        var (cluster, _) = MoveTestCluster.Create(3);

        cluster.Apply(new SetCollectionPlacement("docs", 2, CollectionPlacement.Default, Forced: true))
            .IsAccepted.Should().BeTrue();

        cluster.Current.Collections["docs"].ReplicationFactor.Should().Be(2);
    }

    [Fact]
    public void Apply_UnknownCollection_ReturnsNotFound() =>
        TestCluster.WithWorkers(3)
            .Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false))
            .Reason.Should().Be(RejectionReason.NotFound);
}
