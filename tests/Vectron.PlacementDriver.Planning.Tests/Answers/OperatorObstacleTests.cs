using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>A shard on workers 1 to 3 is short of its factor of 4.</summary>
public sealed class OperatorObstacleTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1 });
    private readonly ulong shardId;

    public OperatorObstacleTests()
    {
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        shardId = cluster.Current.Shards.Keys.Single();
        cluster.SetShard(cluster.Shard(shardId) with { ReplicationFactor = 4 });
    }

    private string? Obstacle => ShardExplainer.Explain(cluster.Current, cluster.Shard(shardId)).OperatorObstacle;

    [Fact]
    public void NoFurtherWorker_NeedsTheOperator() => Obstacle.Should().StartWith("No eligible worker");

    [Fact]
    public void ShardThatNeedsNoMove_HasNoObstacle()
    {
        cluster.SetShard(cluster.Shard(shardId) with { ReplicationFactor = 3 });

        Obstacle.Should().BeNull();
    }

    [Fact]
    public void SilentMember_MayReturn()
    {
        cluster.MarkUnhealthy(3);

        Obstacle.Should().BeNull();
    }

    [Fact]
    public void SilentTarget_MayReturn()
    {
        cluster.Register(4);
        cluster.SendHeartbeat(4);
        cluster.MarkUnhealthy(4);

        Obstacle.Should().BeNull();
    }
}
