using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

public sealed class ReshapePlannerTests
{
    [Theory]
    [InlineData(true, ReshapeKind.Split)]
    [InlineData(false, ReshapeKind.Merge)]
    public void Plan_WithoutSplits_GivesTheirSlotToAMerge(bool allowsSplits, ReshapeKind expected)
    {
        var cluster = new SplittingCluster(settings: new ClusterSettings
        {
            ShardsPerCollection = 3,
            SplitVectors = 1_000,
            MergeVectors = 100,
            MaxReshapes = 1,
        })
        {
            GetVectorCount = shardId => shardId == 1 ? 5_000 : 10,
        };
        cluster.Cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        cluster.SendAllHeartbeats();
        cluster.SendAllHeartbeats();
        cluster.Scrub();
        var state = cluster.Cluster.Current;

        var plan = ReshapePlanner.Plan(state, LoadMap.Of(state), allowsSplits);

        plan.Select(start => start.Kind).Should().Equal(expected);
    }
}
