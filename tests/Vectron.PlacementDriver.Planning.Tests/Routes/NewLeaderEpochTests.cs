using Vectron.PlacementDriver.Planning.Routes;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>Worker 2 leads a shard, and is sent a new epoch. Worker 3 takes over before it is sent that.</summary>
public sealed class NewLeaderEpochTests
{
    [Fact]
    public void Route_HasTheEpochThatTheNewLeaderKnows_UntilItsHeartbeat()
    {
        var cluster = MoveScenario.CreateInStartingPhase();
        MoveScenario.SendHeartbeat(cluster, 4, epoch: 1);
        cluster.UnixMs += 1_000;
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1);
        cluster.UnixMs += 1_000;
        foreach (var id in new ulong[] { 1, 2, 4 })
        {
            cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 2, leader: 3));
        }

        cluster.Shard(1).Should().BeEquivalentTo(new { LeaderId = 3, Epoch = 2 });
        FindRoutedEpochs(cluster.Current).Should().Equal(1, 1);

        cluster.Apply(MoveScenario.CreateHeartbeat(3, epoch: 1, leader: 3));

        FindRoutedEpochs(cluster.Current).Should().Equal(2, 2);
    }

    private static ulong[] FindRoutedEpochs(PlacementSnapshot state) =>
    [
        ShardRouter.GetRoute(state, state.Shards[1]).Shard.RouteEpoch,
        ShardRouter.Find(state, state.Collections["docs"], "v").Shard.RouteEpoch,
    ];
}
