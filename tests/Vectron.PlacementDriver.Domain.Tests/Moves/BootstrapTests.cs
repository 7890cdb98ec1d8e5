using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>Tests shards in which some initial members never start their replica.</summary>
public sealed class BootstrapTests
{
    [Fact]
    public void InitialMember_ThatNeverStartsTheShard_IsReplacedOnceTheOthersElectALeader()
    {
        var cluster = TestCluster.WithWorkers(5, MovingCluster.Settings);
        cluster.Create("docs");
        var workers = new HonestWorkers(cluster);
        workers.FailingToStart.Add(1);
        workers.Run(60_000);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Bootstrapped && shard.Epoch == 1);

        workers.Run(1_800_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
    }

    [Fact]
    public void Shard_MostInitialMembersDieBeforeRunningIt_IsReplacedUnderANewId()
    {
        var cluster = TestCluster.WithWorkers(6, MovingCluster.Settings with { ShardsPerCollection = 1 });
        cluster.Create("docs");
        var workers = new HonestWorkers(cluster);
        workers.Dead.UnionWith(cluster.Shard(1).Replicas.Take(2));

        workers.Run(600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
        cluster.Current.Shards.Keys.Should().Equal(2);
        cluster.Shard(2).Epoch.Should().Be(1);
    }

    [Fact]
    public void Shard_MostInitialMembersNeverStartIt_IsReplacedUnderANewId()
    {
        var cluster = TestCluster.WithWorkers(6, MovingCluster.Settings with { ShardsPerCollection = 1 });
        cluster.Create("docs");
        var workers = new HonestWorkers(cluster);
        workers.FailingToStart.UnionWith(cluster.Shard(1).Replicas.Take(2));
        workers.Run(300_000);
        cluster.Current.Shards.Keys.Should().Equal([1], "the initial members may be busy with other shards");

        workers.Run(900_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
    }

    [Fact]
    public void Shard_MostInitialMembersNeverStartIt_GoesToOtherWorkersEvenIfThoseHoldMoreReplicas()
    {
        var cluster = TestCluster.WithWorkers(3, MovingCluster.Settings with { ShardsPerCollection = 1 });
        cluster.Create("first");
        cluster.Create("second");
        for (var number = 4; number <= 6; number++)
        {
            cluster.Register(number);
            cluster.Beat((ulong)number);
        }

        cluster.Create("docs");
        cluster.Shard(3).Replicas.Should().BeEquivalentTo([4ul, 5ul, 6ul]);
        for (var endUnixMs = cluster.UnixMs + (6 * cluster.Current.Settings.DownAfterMs); cluster.UnixMs <= endUnixMs; cluster.UnixMs += 5_000)
        {
            cluster.Beat(4);
            cluster.Beat(5);
        }

        cluster.Do(new ReplaceUnledShards([3])).IsAccepted.Should().BeTrue();

        cluster.Shard(4).Replicas.Should().NotContain([4ul, 5ul]);
    }

    [Fact]
    public void Shard_MostInitialMembersRanItBeforeTheyDied_WaitsForAnOperator()
    {
        var cluster = TestCluster.WithWorkers(6, MovingCluster.Settings with { ShardsPerCollection = 1 });
        cluster.Create("docs");
        var initialMembers = cluster.Shard(1).Replicas;
        foreach (var id in initialMembers.Take(2))
        {
            cluster.Do(TestCluster.Heartbeat(id) with { RunningShards = [1] });
        }

        var workers = new HonestWorkers(cluster);
        workers.Dead.UnionWith(initialMembers.Take(2));
        workers.Run(600_000);

        cluster.Current.Shards.Keys.Should().Equal(1);
        cluster.Shard(1).Replicas.Should().Equal(initialMembers);
        ShardBootstrap.FindObstacle(cluster.Current, cluster.Shard(1)).Should().Contain("data may exist");
    }
}
