using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing.PlacementQuality;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests that each collection is spread over its workers, at creation and by balancing.</summary>
public sealed class CollectionSpreadTests
{
    public static TheoryData<HistoryKind> Kinds => [.. Enum.GetValues<HistoryKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void SeededHistories_NeedFewMovesAndLeaveEveryCollectionEven(HistoryKind kind)
    {
        var clusters = Enumerable.Range(1, 2).Select(seed => SeededHistory.Play(kind, seed)).ToArray();

        ((double)clusters.Sum(cluster => cluster.MoveCount) / clusters.Sum(cluster => cluster.MinMoveCount)).Should().BeInRange(0.9, 1.1);
        clusters.Max(cluster => cluster.MaxExcess).Should().BeLessThanOrEqualTo(1);
    }

    [Theory]
    [InlineData(Level4.CollectionSpread, 5, 6)]
    [InlineData(Level4.CollectionSpread - 1, 0, 16)]
    public void Create_AfterThreeWorkersJoinedSix_UsesAllWorkersFromTheLevelOn(int featureLevel, int fewest, int most)
    {
        var cluster = CreateCollectionAfterScaleOut(featureLevel);

        var counts = CountReplicas(cluster, "fresh");

        (counts.Min(), counts.Max()).Should().Be((fewest, most));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void LopsidedCollection_IsReportedAndThenSpread()
    {
        var cluster = CreateCollectionAfterScaleOut(Level4.CollectionSpread - 1);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        cluster.Apply(new RaiseFeatureLevel(Level4.CollectionSpread)).IsAccepted.Should().BeTrue();
        cluster.Current.GetFindingsText("collection-spread").Should().Contain("collection 'fresh' is lopsided: worker 7 holds 16 of its replicas although its share is 5");

        cluster.Apply(new ResumeScheduling(SchedulingKind.Rebalance));
        cluster.Apply(new UpdateSettings([new SettingValue("max_moves_per_leader", 8)]));
        workers.RunFor(900_000);

        cluster.ShouldBeHealthy(workers);
        CountReplicas(cluster, "fresh").Should().OnlyContain(count => count == 5 || count == 6);
        cluster.GetReplicaCountRange().Should().Be((16, 16));
        cluster.Current.GetFindingsText("collection-spread").Should().BeEmpty();
    }

    [Theory]
    [InlineData("a b c c c c")]
    [InlineData("a/1 a/2 a/3 a/3 a/3 a/3")]
    public void SmallZonesOrRacks_DoNotMakeACollectionLopsided(string locations)
    {
        var fleet = new Fleet(locations).CreateCollection();

        CountReplicas(fleet.Cluster, "docs").Should().Equal(8, 8, 2, 2, 2, 2);
        fleet.State.GetFindingsText("collection-spread").Should().BeEmpty();
        MovePlanner.PlanAll(fleet.State).Should().BeEmpty();
    }

    [Theory]
    [InlineData(0, 0, 16)]
    [InlineData(13, 500, 16)]
    [InlineData(13, 1_000, 32)]
    public void Capacity_OfAWorkerWithoutUsableMemory_IsEstimatedForThatWorkerOnly(long mebibytes, long diskGibibytes, ulong expectedGibibytes)
    {
        WorkerResources typical = new(4, 16L << 30, 510L << 30);
        WorkerResources[] sizes =
            [typical, typical, typical with { MemoryBytes = 64L << 30 }, new(4, mebibytes << 20, diskGibibytes << 30)];
        var workers = sizes.Select((size, i) => new Worker { Id = (ulong)i + 1, GrpcAddress = "", RaftAddress = "", Resources = size }).ToArray();

        foreach (var eligible in new[] { workers, workers[..3] })
        {
            var getCapacity = WorkerCapacity.ChooseCapacityFunction([.. eligible], workers, FeatureLevels.Newest);

            workers.Select(worker => getCapacity(worker) >> 30).Should().Equal(16, 16, 64, expectedGibibytes);
        }
    }

    [Fact]
    public void ReplicasPlacedByHand_StayWhileOthersRestoreTheBalance()
    {
        var (cluster, workers) = MoveTestCluster.Create(6);
        ulong[] shardIds = [.. cluster.Current.Shards.Keys.Except(cluster.Worker(2).Shards).Take(2)];
        foreach (var id in shardIds)
        {
            cluster.Apply(new MoveReplica(id, cluster.Shard(id).Replicas[1], 2)).IsAccepted.Should().BeTrue();
        }

        workers.RunFor(900_000);

        cluster.Worker(2).Shards.Should().Contain(shardIds).And.HaveCount(4);
        ShardExplainer.Explain(cluster.Current, cluster.Shard(shardIds[0])).Sentences.Should().Contain("An operator placed it on worker 2, so balancing leaves it there.");
    }

    private static TestCluster CreateCollectionAfterScaleOut(int featureLevel)
    {
        var cluster = TestCluster.WithWorkers(6, new ClusterSettings(), featureLevel);
        cluster.CreateCollection("first");
        cluster.CreateCollection("second");
        for (var number = 7; number <= 9; number++)
        {
            cluster.Register(number);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("fresh").IsAccepted.Should().BeTrue();
        return cluster;
    }

    private static int[] CountReplicas(TestCluster cluster, string collection) =>
        [.. cluster.Current.Workers.Values.Select(worker => worker.Shards.Count(id => cluster.Shard(id).Collection == collection))];
}
