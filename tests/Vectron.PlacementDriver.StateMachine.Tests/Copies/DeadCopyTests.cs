using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>A proven copy that is not live may have missed writes. So no removal may rest on it.</summary>
public sealed class DeadCopyTests
{
    private readonly SingleShardFixture fixture = new(hasFullSnapshots: true);

    [Theory]
    [InlineData("down")]
    [InlineData("silent")]
    [InlineData("stopped")]
    [InlineData("in doubt")]
    public void SurplusReplica_StaysIfTooFewOthersAreLiveAndProven(string fault)
    {
        fixture.Cluster.SetShard(fixture.Shard with { ReplicationFactor = 2 });
        fixture.Scrub();
        DecideOnWorker1(Replacement.None).Should().Be(RemovalVerdict.AllowedByProvenOthers);

        HarmWorker3(fault);

        DecideOnWorker1(Replacement.None).Should().Be(RemovalVerdict.KeptForLackOfProof);
    }

    [Fact]
    public void MarkedReplica_StaysIfAllOthersAreDead()
    {
        fixture.MarkIncomplete(1);
        DecideOnWorker1(Replacement.Proven).Should().Be(RemovalVerdict.AllowedByProvenReplacement);

        fixture.Cluster.MarkDown(2, 3);

        DecideOnWorker1(Replacement.Proven).Should().Be(RemovalVerdict.KeptForMark);
    }

    [Fact]
    public void Newcomer_StaysIfAllOthersAreDead()
    {
        fixture.Cluster.SetShard(fixture.Shard with { Newcomers = [1] });
        DecideOnWorker1(Replacement.None).Should().Be(RemovalVerdict.AllowedForNewcomer);

        fixture.Cluster.MarkDown(2, 3);

        DecideOnWorker1(Replacement.None).Should().Be(RemovalVerdict.KeptForLackOfProof);
    }

    [Fact]
    public void ReplaceableReplica_StaysIfAllOthersAreDead()
    {
        DecideOnWorker1(Replacement.Assured).Should().Be(RemovalVerdict.AllowedByAssuredReplacement);

        fixture.Cluster.MarkDown(2, 3);

        DecideOnWorker1(Replacement.Assured).Should().Be(RemovalVerdict.KeptForLackOfProof);
    }

    [Fact]
    public void SourceOfAMove_StaysIfItsProvenTargetIsDead()
    {
        var move = MoveScenario.CreateInRemovalDuePhase().Shard(1).Move! with { SourceId = 1, TargetId = 3 };
        fixture.State.CopyRules.FindObstacleToLeaving(fixture.State, fixture.Shard, move).Should().BeNull();

        fixture.Cluster.MarkDown(3);

        var obstacle = fixture.State.CopyRules.FindObstacleToLeaving(fixture.State, fixture.Shard, move);
        (obstacle?.Code).Should().Be(MessageCode.NewCopyIncomplete);
    }

    [Fact]
    public void SurplusReplica_StaysIfOnlyADeadCopyAlsoHasItsVectors()
    {
        var scrubbed = new SingleShardFixture();
        scrubbed.Cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: true));
        scrubbed.Scrub(differences: [new CopyDifference(2, 1, "a"), new CopyDifference(2, 3, "a")]);
        SurplusRule.FindObstacle(scrubbed.State.GetReplica(scrubbed.Shard, 1)).Should().BeNull();

        scrubbed.Cluster.MarkDown(3);

        var obstacle = SurplusRule.FindObstacle(scrubbed.State.GetReplica(scrubbed.Shard, 1));
        (obstacle?.Code).Should().Be(MessageCode.RemovalWouldLoseVectors);
    }

    private RemovalVerdict DecideOnWorker1(Replacement replacement) =>
        RemovalTable.Decide(fixture.State.GetReplica(fixture.Shard, 1), replacement);

    private void HarmWorker3(string fault)
    {
        switch (fault)
        {
            case "down":
                fixture.Cluster.MarkDown(3);
                break;
            case "silent":
                fixture.Cluster.MarkUnhealthy(3);
                break;
            case "stopped":
                fixture.Cluster.Apply(TestCluster.Heartbeat(3) with { RunningShards = [] });
                break;
            default:
                fixture.Cluster.SetReasons(1, CopyReason.Doubt, 3);
                break;
        }
    }
}
