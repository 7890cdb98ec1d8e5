using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests moves that drain a worker, add missing replicas or balance the load.</summary>
public sealed class DrainAndBalanceTests
{
    [Fact]
    public void Drain_EmptiesTheWorkerWhileEveryShardKeepsAtLeastThreeMembers()
    {
        var (cluster, workers) = MoveTestCluster.Create(6);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();

        for (var step = 0; step < 400; step++)
        {
            workers.RunFor(5_000);
            cluster.Current.Shards.Keys.Should().OnlyContain(id => workers[id].Members.Count >= 3);
        }

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
        cluster.Worker(1).IsServing.Should().BeTrue();
    }

    [Fact]
    public void Drain_OfALeader_TransfersLeadershipFirst()
    {
        var (cluster, workers) = MoveTestCluster.Create(4, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        var leader = cluster.Shard(1).LeaderId;
        cluster.Apply(new DrainWorker(leader)).IsAccepted.Should().BeTrue();

        workers.RunFor(600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).LeaderId.Should().NotBe(leader);
        cluster.Shard(1).Epoch.Should().Be(3, "one membership change adds the target, and another removes the source");
    }

    [Fact]
    public void Undrain_DuringADrain_KeepsTheRemainingReplicas()
    {
        var (cluster, workers) = MoveTestCluster.Create(6, MoveTestCluster.Settings with { MaxMoves = 1 });
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        workers.RunFor(30_000);
        cluster.Apply(new UndrainWorker(1)).IsAccepted.Should().BeTrue();

        workers.RunFor(900_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().NotBeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Shards_CreatedWithTooFewWorkers_GetTheMissingReplicasWhenWorkersJoin()
    {
        var (cluster, workers) = MoveTestCluster.Create(1, MoveTestCluster.Settings with { NewcomerWaitMs = 0 });
        cluster.Current.MisreplicatedShards.Should().HaveCount(8);
        cluster.Register(2);
        cluster.Register(3);
        cluster.Register(4);

        workers.RunFor(3_600_000);

        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Workers_ThatJoin_GetAnEqualShareWithTheFewestPossibleMoves()
    {
        var (cluster, workers) = MoveTestCluster.Create(4, MoveTestCluster.Settings with { ShardsPerCollection = 24 });
        for (var number = 5; number <= 8; number++)
        {
            cluster.Register(number);
        }

        workers.RunFor(7_200_000);

        cluster.ShouldBeHealthy(workers);
        var (fewest, most) = cluster.GetReplicaCountRange();
        (most - fewest).Should().BeLessThanOrEqualTo(1);
        var moveCount = cluster.Current.Shards.Values.Sum(shard => shard.FormerHosts.Count(former => former.WasMember));
        moveCount.Should().Be(24 * 3 / 2, "each of the four new workers needs exactly nine replicas");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Workers_ThatJoinWithTwiceTheMemory_GetTwiceAsManyReplicas()
    {
        var cluster = TestCluster.WithWorkers(0, MoveTestCluster.Settings with { ShardsPerCollection = 24 });
        for (var number = 1; number <= 4; number++)
        {
            Join(number, memoryGibibytes: 32);
        }

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        var workers = new SimulatedWorkers(cluster).Bootstrap();
        Join(5, memoryGibibytes: 64);
        Join(6, memoryGibibytes: 64);

        workers.RunFor(7_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Workers.Values.Select(worker => worker.Shards.Count).Should().Equal(9, 9, 9, 9, 18, 18);
        workers.AddedReplicaCount.Should().Be(36, "the two new workers need exactly 18 replicas each");

        void Join(int number, long memoryGibibytes)
        {
            cluster.Apply(TestCluster.Registration(number) with { Resources = new WorkerResources(1, memoryGibibytes << 30, 1L << 40) })
                .IsAccepted.Should().BeTrue();
            cluster.SendHeartbeat((ulong)number);
        }
    }

    [Fact]
    public void Rebalance_FourWorkersWithAReservedSpare_MovesNothing()
    {
        var (cluster, workers) = MoveTestCluster.Create(3, MoveTestCluster.Settings with { ReserveSpareWorker = 1 });
        cluster.Register(4);

        workers.RunFor(600_000);

        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.FormerHosts.IsEmpty);
        MovePlanner.PlanRebalance(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Plan_WhileDrainsArePaused_MovesNothing()
    {
        var (cluster, workers) = MoveTestCluster.Create(4);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        cluster.Apply(new PauseScheduling(SchedulingKind.Drain, "")).IsAccepted.Should().BeTrue();

        workers.RunFor(600_000);

        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Epoch == 1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Collection_DeletedDuringMoves_IsRemovedFromEveryWorker()
    {
        var (cluster, workers) = MoveTestCluster.Create(6);
        cluster.CreateCollection("other").IsAccepted.Should().BeTrue();
        workers.RunFor(30_000);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        workers.RunFor(25_000);
        cluster.Current.MovingShards.Should().NotBeEmpty();
        cluster.DeleteCollection("docs");

        workers.RunFor(3_600_000);

        cluster.Current.Shards.Should().HaveCount(8);
        cluster.Current.Workers.Values.Should().OnlyContain(worker => worker.Shards.All(id => id > 8));
    }
}
