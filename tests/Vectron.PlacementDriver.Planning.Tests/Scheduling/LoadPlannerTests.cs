using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests that the planner moves replicas until the load is even, and then stops.</summary>
public sealed class LoadPlannerTests
{
    private const long HourMs = 3_600_000;

    [Fact]
    [Trait("Category", "Long")]
    public void Replicas_OfUnequalSize_AreBalancedAndThenStopMoving()
    {
        var (cluster, workers) = Cluster(workers: 6, shards: 24);
        workers.ShardLoadProvider = (_, shard) => new ShardLoad(shard, IsHeavy(cluster, shard) ? 10_000_000 : 1_000_000, 0);
        workers.RunFor(60_000);
        var initialLoadPercent = GetHighestLoadPercent(cluster);

        workers.RunFor(2 * HourMs);

        var replicasAddedBefore = workers.AddedReplicaCount;
        GetHighestLoadPercent(cluster).Should().BeLessThan(initialLoadPercent).And.BeLessThanOrEqualTo(125, "no worker may carry more than 125 % of its share");
        cluster.GetReplicaCountRange().Should().Match<(int Fewest, int Most)>(spread => spread.Most - spread.Fewest <= 1);
        workers.RunFor(2 * HourMs);
        workers.AddedReplicaCount.Should().Be(replicasAddedBefore, "a balanced cluster stays balanced");
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Replicas_WithFluctuatingLoad_DoNotMove()
    {
        var random = new Random(7);
        var (cluster, workers) = Cluster(workers: 6, shards: 24);
        workers.ShardLoadProvider = (_, shard) => new ShardLoad(shard, random.Next(9_000_000, 11_000_000), 0);

        workers.RunFor(2 * HourMs);

        workers.AddedReplicaCount.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Workers_WithTwiceTheMemory_KeepTwiceAsManyReplicas()
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 24, DownAfterMs = 60_000 });
        for (var number = 1; number <= 6; number++)
        {
            var memory = (number <= 4 ? 32L : 64L) << 30;
            cluster.Apply(TestCluster.Registration(number) with { Resources = new WorkerResources(1, memory, 1L << 40) });
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        workers.RunFor(HourMs);
        cluster.Current.Workers.Values.Select(candidate => candidate.Shards.Count).Should().Equal(9, 9, 9, 9, 18, 18);
        var replicasAddedBefore = workers.AddedReplicaCount;
        workers.ShardLoadProvider = (_, shard) => new ShardLoad(shard, 10_000_000, 0);

        workers.RunFor(HourMs);

        workers.AddedReplicaCount.Should().Be(replicasAddedBefore);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Replicas_WhenOneWorkerReportsImplausibleLoad_DoNotMove()
    {
        var (cluster, workers) = Cluster(workers: 6, shards: 24);
        workers.ShardLoadProvider = (worker, shard) => worker == 3
            ? new ShardLoad(shard, long.MaxValue, 0)
            : new ShardLoad(shard, 10_000_000, 0);

        workers.RunFor(HourMs);

        workers.AddedReplicaCount.Should().Be(0, "a shard's size is the median of three reports, so worker 3's report has no effect");
        cluster.Worker(3).ShardLoads.Should().OnlyContain(load => load.Vectors == ShardLoad.MaxVectors);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Leaders_OfHotShards_AreSpreadByLeadershipTransfer()
    {
        var (cluster, workers) = Cluster(workers: 3, shards: 9, WorkerCapability.LeaderTransfer);
        workers.RunFor(600_000);
        ulong[] hotShardIds = [.. cluster.Current.Shards.Values.Where(shard => shard.LeaderId == 1).Select(shard => shard.Id).Take(3)];
        hotShardIds.Should().HaveCount(3, "the leaders are evenly distributed at first");
        workers.ShardLoadProvider = (worker, shard) => new ShardLoad(
            shard, 1_000, hotShardIds.Contains(shard) && cluster.Shard(shard).LeaderId == worker ? 900_000 : 1_000);

        workers.RunFor(HourMs);

        hotShardIds.Select(id => cluster.Shard(id).LeaderId).Should().OnlyHaveUniqueItems("each worker leads one hot shard");
        LeaderPlanner.Plan(cluster.Current).Should().BeEmpty("no leader moves back");
        workers.AddedReplicaCount.Should().Be(0, "only the leadership is transferred; the replicas stay in place");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Leaders_WithFluctuatingLoad_DoNotMove()
    {
        var random = new Random(7);
        var (cluster, workers) = Cluster(workers: 3, shards: 9, WorkerCapability.LeaderTransfer);
        workers.RunFor(600_000);
        var leaders = cluster.Current.Shards.Values.Select(shard => shard.LeaderId).ToArray();
        workers.ShardLoadProvider = (worker, shard) => new ShardLoad(
            shard, 1_000, cluster.Shard(shard).LeaderId == worker ? random.Next(85_000, 115_000) : 0);

        for (var i = 0; i < 360; i++)
        {
            workers.RunFor(10_000);
            cluster.Current.Shards.Values.Select(shard => shard.LeaderId).Should().Equal(leaders);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void HotShards_WithoutLeadershipTransfer_AreMovedOffTheirWorker()
    {
        var (cluster, workers) = Cluster(workers: 8, shards: 16);
        ulong[] hotShardIds = [.. cluster.Current.Shards.Values.Where(shard => shard.LeaderId == 1).Select(shard => shard.Id).Take(2)];
        hotShardIds.Should().HaveCount(2, "the member with the lowest id leads each group at first");
        workers.ShardLoadProvider = (worker, shard) => new ShardLoad(
            shard, 1_000, cluster.Shard(shard).LeaderId != worker ? 0 : hotShardIds.Contains(shard) ? 400_000 : 20_000);

        workers.RunFor(2 * HourMs);

        hotShardIds.Select(id => cluster.Shard(id).LeaderId).Should().OnlyHaveUniqueItems();
        var replicasAddedBefore = workers.AddedReplicaCount;
        workers.RunFor(2 * HourMs);
        workers.AddedReplicaCount.Should().Be(replicasAddedBefore);
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void Plan_UnevenLoad_ExplainsTheReasonForTheMove()
    {
        var (cluster, workers) = Cluster(workers: 6, shards: 24);
        workers.ShardLoadProvider = (_, shard) => new ShardLoad(shard, IsHeavy(cluster, shard) ? 10_000_000 : 1_000_000, 0);
        foreach (var id in cluster.Current.Workers.Keys)
        {
            workers.SendHeartbeat(id);
        }

        var moves = MovePlanner.Plan(cluster.Current);

        moves.Should().NotBeEmpty();
        moves[0].Reason.Should().MatchRegex(
            "^worker [0-9]+ holds [0-9.]+ [GM]iB of vectors, but its fair share is [0-9.]+ [GM]iB; the load of worker [0-9]+ is [0-9.]+ [GM]iB and 0.0 queries a second");
    }

    // A coded message converts to a string implicitly, and the reason reads the same either way.
    [Fact]
    public void Plan_UnevenLoad_StoresTheLoadsAsCodesAndNotAsText()
    {
        var (cluster, workers) = Cluster(workers: 6, shards: 24);
        workers.ShardLoadProvider = (_, shard) =>
            new ShardLoad(shard, IsHeavy(cluster, shard) ? 10_000_000 : 1_000_000, 0);
        foreach (var id in cluster.Current.Workers.Keys)
        {
            workers.SendHeartbeat(id);
        }

        var arguments = MovePlanner.Plan(cluster.Current).SelectMany(move => move.Reason.Arguments);

        arguments.Should().NotBeEmpty().And.OnlyContain(argument => argument.Text == null);
    }

    [Fact]
    public void Heartbeat_WithShardLoads_StoresSmoothedValuesOnlyForTheWorkersReplicas()
    {
        var (cluster, _) = Cluster(workers: 3, shards: 2);
        var shardIds = cluster.Worker(1).Shards;
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [.. shardIds], ShardLoads = [new(2, 10, 8_000), new(1, 5, -1), new(99, 1, 1)] });
        cluster.Worker(1).ShardLoads.Should().Equal(new ShardLoad(1, 5, 0), new ShardLoad(2, 10, 8_000));

        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [.. shardIds], ShardLoads = [new(2, 20, 0), new(1, 5, 0)] });

        cluster.Worker(1).ShardLoads.Should().Equal(new ShardLoad(1, 5, 0), new ShardLoad(2, 20, 6_000));
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [.. shardIds] });
        cluster.Worker(1).ShardLoads.Should().HaveCount(2, "a heartbeat without shard loads keeps the previous loads");
    }

    private static (TestCluster Cluster, SimulatedWorkers Workers) Cluster(int workers, int shards, params string[] capabilities)
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = shards, DownAfterMs = 60_000 });
        for (var number = 1; number <= workers; number++)
        {
            cluster.Register(number, "", capabilities);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        return (cluster, new SimulatedWorkers(cluster).Bootstrap());
    }

    // The shards that started on worker 1 have ten times as many vectors as the others.
    private static bool IsHeavy(TestCluster cluster, ulong shard) => cluster.Shard(shard).BootstrapMembers.Contains(1UL);

    // The highest load of any worker, as a percentage of the mean.
    private static long GetHighestLoadPercent(TestCluster cluster)
    {
        var map = LoadMap.Of(cluster.Current);
        var bytesPerWorker = cluster.Current.Workers.Values.Select(worker => worker.Shards.Sum(map.GetBytes)).ToArray();
        return bytesPerWorker.Max() * 100 * bytesPerWorker.Length / bytesPerWorker.Sum();
    }
}
