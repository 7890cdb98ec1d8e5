using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>Workers that cannot walk their keys count 0, and copy nothing.</summary>
public sealed class ZeroCountTests
{
    private readonly SplittingCluster scenario = new(settings: new ClusterSettings { ShardsPerCollection = 1 });

    public ZeroCountTests() => Cluster.Apply(new SplitCollection("docs", 2, SkipsBackup: true));

    private TestCluster Cluster => scenario.Cluster;

    [Fact]
    public void WrittenShard_IsSplitOnlyAfterAScrubHasFoundItEmpty()
    {
        scenario.GetVectorCount = _ => 0;
        scenario.SendAllHeartbeats();
        Check().Reason.Should().Contain("needs a fresh, clean scrub");

        var result = new ScrubResult(Cluster.Current.Revision, AppliedIndex: 1, [], []) { IsEmpty = true };
        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, Cluster.Shard(1).Epoch, [], [], result)]));
        var plan = ReshapePlanner.Plan(Cluster.Current, LoadMap.None);
        Cluster.Apply(new StartReshapes(plan)).Should().Be(CommandOutcome.Accepted(1));

        scenario.FinishReshape();
        scenario.RoutedShardIds.Should().HaveCount(2);
    }

    [Fact]
    public void ScrubThatFindsVectors_BlocksTheSplit_AndDoctorSaysWhy()
    {
        scenario.GetVectorCount = _ => 0;
        scenario.SendAllHeartbeats();
        scenario.PlanReshapes().Should().BeEmpty();

        scenario.SendAllHeartbeats();

        Check().Verdict.Should().Be(GoalVerdict.NeedsOperator);
        Cluster.Current.GetFindingsText("split-requested").Should().Contain("the counts are wrong");
    }

    [Fact]
    public void CountsThatFallToZeroDuringTheSplit_CallItOff()
    {
        scenario.StartPlannedReshapes();
        scenario.GetVectorCount = _ => 0;

        scenario.CatchUp();

        Cluster.Shard(1).Sealed.Should().BeFalse();
        ReshapeReview.FindAbortReason(Cluster.Current, scenario.Reshape!, Cluster.UnixMs)!.Code
            .Should().Be(MessageCode.CountsOfZeroDoubted);
    }

    private GoalStatus Check() => SplitGoal.Check(Cluster.Current, "docs", 2);
}
