using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Worker 3 has missed writes, and a scrub has marked its copy as incomplete.</summary>
public sealed class ConfirmCopiesTests
{
    private readonly SingleShardFixture fixture = new();

    public ConfirmCopiesTests()
    {
        fixture.LetWorker3MissWrites();
        fixture.MarkIncomplete(3);
    }

    [Fact]
    public void Confirm_AppliesToExistingCopiesButNotToFutureCopies()
    {
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Should().Be(CommandOutcome.Accepted(1));

        fixture.RouteTargets.Should().Equal(1, 2, 3);
        fixture.Shard.CopyRecords.Should().BeNull();
        fixture.Shard.MissingVectors.Should().BeNull();

        // The drain is refused because it needs a new replica, which the confirmation does not cover.
        fixture.Cluster.Apply(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty");
    }

    [Fact]
    public void Confirm_KeepsTheMarksOfOtherWorkers()
    {
        fixture.MarkIncomplete(1);

        fixture.Cluster.Apply(fixture.CreateConfirmation(3));

        fixture.RouteTargets.Should().Equal(2, 3);
    }

    [Fact]
    public void Confirm_RightAfterARestart_IsNotUndoneByWritesMissedEarlier()
    {
        fixture.Cluster.Register(3);
        fixture.ReportAppliedIndex(index: 900, 1, 2);
        fixture.ReportAppliedIndex(index: 0, 3);

        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).IsAccepted.Should().BeTrue();
        fixture.Cluster.UnixMs += 10_000;
        fixture.ReportAppliedIndex(index: 0, 3);

        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Confirm_WhenTheWorkerMissesWritesAgain_NoLongerApplies()
    {
        fixture.Cluster.Register(3);
        fixture.ReportAppliedIndex(index: 0, 3);
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).IsAccepted.Should().BeTrue();

        fixture.LetWorker3MissWrites(index: 900);

        fixture.State.IsCredible(fixture.Shard, 3).Should().BeFalse();
    }

    [Theory]
    [InlineData("restarted", "worker 3 changed during the scrub")]
    [InlineData("starting", "has not sent a heartbeat since it started")]
    [InlineData("silent", "worker 3 changed during the scrub")]
    [InlineData("replica stopped", "it does not serve shard 1")]
    [InlineData("epoch changed", "the members of shard 1 changed")]
    public void Confirm_AfterAChangeDuringTheScrub_IsRefused(string change, string expectedReason)
    {
        var confirmation = fixture.CreateConfirmation(3);
        switch (change)
        {
            case "restarted" or "starting":
                fixture.Cluster.Register(3);
                fixture.ReportAppliedIndex(index: 300, change == "restarted" ? 3UL : 1UL);
                break;
            case "silent":
                fixture.Cluster.MarkUnhealthy(3);
                fixture.ReportAppliedIndex(index: 300, 3);
                break;
            case "replica stopped":
                fixture.Cluster.Apply(TestCluster.Heartbeat(3));
                break;
            default:
                fixture.Cluster.SetShard(fixture.Shard with { Epoch = 2 });
                break;
        }

        var outcome = fixture.Cluster.Apply(confirmation);

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.ToString().Should().Contain(expectedReason);
        fixture.State.GetReplica(fixture.Shard, 3).IsMarked.Should().BeTrue();
    }

    [Fact]
    public void Confirm_ThatOmitsAShardOfTheWorker_IsRefused() =>
        fixture.Cluster.Apply(fixture.CreateConfirmation(3) with { Shards = [] }).Message.ToString().Should().EndWith("its copy of shard 1 was not checked");

    [Fact]
    public void Confirm_WhileAMemberIsJoining_IsRefused()
    {
        var cluster = MoveScenario.CreateInCatchingUpPhase();

        cluster.Apply(new ConfirmCopies(4, cluster.Current.Revision, [new CheckedShard(1, 2)])).Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void Confirm_OfASearchOnlyWorker_ClearsItsMark()
    {
        fixture.AddSearchOnlyWorker();
        fixture.MarkIncomplete(6);
        fixture.ScrubSearchOnlyWorker();

        fixture.Cluster.Apply(fixture.CreateConfirmation(6)).Should().Be(CommandOutcome.Accepted(1));

        fixture.RouteTargets.Should().Equal(1, 2, 6);
        fixture.Shard.GetMarkedWorkerIds().Should().Equal(3UL);
    }
}
