using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Tests.Shards;

/// <summary>Tests membership changes of a shard whose replicas have not named a leader yet.</summary>
public sealed class EmptyLeaderViewTests
{
    [Fact]
    public void RearrangeViews_NoViews_KeepsTheShard()
    {
        var shard = TestCluster.WithOneShard().Shard(1);

        ShardLeadership.AddView(shard).Should().BeSameAs(shard);
        ShardLeadership.MoveViewToEnd(shard, workerId: 1).Should().BeSameAs(shard);
        ShardLeadership.RemoveLeavingView(shard).Should().BeSameAs(shard);
    }
}
