using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Tests shards in which some initial members never start their replica.</summary>
public sealed class BootstrapTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void InitialMember_ThatNeverStartsTheShard_IsReplacedOnceTheOthersElectALeader()
    {
        var cluster = TestCluster.WithWorkers(5, MoveTestCluster.Settings);
        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster);
        workers.FailingToStart.Add(1);
        workers.RunFor(60_000);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Bootstrapped && shard.Epoch == 1);

        workers.RunFor(1_800_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
    }

    [Fact]
    public void Shard_MostInitialMembersDieBeforeRunningIt_IsReplacedUnderANewId()
    {
        var cluster = TestCluster.WithWorkers(6, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster);
        workers.DeadWorkers.UnionWith(cluster.Shard(1).Replicas.Take(2));

        workers.RunFor(600_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
        cluster.Current.Shards.Keys.Should().Equal(2);
        cluster.Shard(2).Epoch.Should().Be(1);
    }

    [Fact]
    public void Shard_MostInitialMembersNeverStartIt_IsReplacedUnderANewId()
    {
        var cluster = TestCluster.WithWorkers(6, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        cluster.CreateCollection("docs");
        var workers = new SimulatedWorkers(cluster);
        workers.FailingToStart.UnionWith(cluster.Shard(1).Replicas.Take(2));
        workers.RunFor(300_000);
        cluster.Current.Shards.Keys.Should().Equal([1], "it is too early to replace the shard: its members may still be starting other shards");

        workers.RunFor(900_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Current.Collections["docs"].Routes.ShardIds.Should().Equal(2);
    }

    [Fact]
    public void Shard_MostInitialMembersNeverStartIt_IsRecreatedOnOtherWorkersEvenIfTheyAreMoreLoaded()
    {
        var cluster = TestCluster.WithWorkers(3, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        cluster.CreateCollection("first");
        cluster.CreateCollection("second");
        for (var number = 4; number <= 6; number++)
        {
            cluster.Register(number);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        cluster.Shard(3).Replicas.Should().BeEquivalentTo([4ul, 5ul, 6ul]);
        for (var endUnixMs = cluster.UnixMs + (6 * cluster.Current.Settings.DownAfterMs); cluster.UnixMs <= endUnixMs; cluster.UnixMs += 5_000)
        {
            cluster.SendHeartbeat(4);
            cluster.SendHeartbeat(5);
        }

        // Shard 3 has never had a leader. Replace it with a new shard, which gets id 4.
        cluster.Apply(new ReplaceUnledShards([3])).IsAccepted.Should().BeTrue();

        cluster.Shard(4).Replicas.Should().NotContain([4ul, 5ul]);
    }

    [Fact]
    public void Shard_MostInitialMembersRanItBeforeTheyDied_WaitsForAnOperator()
    {
        var cluster = TestCluster.WithWorkers(6, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        cluster.CreateCollection("docs");
        var initialMembers = cluster.Shard(1).Replicas;
        foreach (var id in initialMembers.Take(2))
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1] });
        }

        var workers = new SimulatedWorkers(cluster);
        workers.DeadWorkers.UnionWith(initialMembers.Take(2));
        workers.RunFor(600_000);

        cluster.Current.Shards.Keys.Should().Equal(1);
        cluster.Shard(1).Replicas.Should().Equal(initialMembers);
        ShardBootstrap.FindObstacle(cluster.Current, cluster.Shard(1)).Should().Contain("data may exist");
    }
}
