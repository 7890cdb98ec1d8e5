using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Tests.Copies;

/// <summary>Worker 3 has missed writes, and a scrub has marked its copy as incomplete.</summary>
public sealed class ConfirmCopiesTests
{
    private readonly OneShard one = new();

    public ConfirmCopiesTests()
    {
        one.LetWorker3MissWrites();
        one.Mark(3);
    }

    [Fact]
    public void Confirm_MarksExistingCopiesCompleteButNotFutureCopies()
    {
        one.Cluster.Do(one.Confirmation(3)).Should().Be(CommandOutcome.Accepted(1));

        one.Targets.Should().Equal(1, 2, 3);
        one.Shard.MarkedCopies.Should().BeNull();
        one.Shard.MissingVectors.Should().BeNull();
        one.Cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty");
    }

    [Fact]
    public void Confirm_KeepsTheMarksOfOtherWorkers()
    {
        one.Mark(1);

        one.Cluster.Do(one.Confirmation(3));

        one.Targets.Should().Equal(2, 3);
    }

    [Fact]
    public void Confirm_RightAfterARefillAndRestart_IsNotUndoneByEarlierMissedWrites()
    {
        one.Cluster.Register(3);
        one.Report(index: 900, 1, 2);
        one.Report(index: 0, 3);

        one.Cluster.Do(one.Confirmation(3)).IsAccepted.Should().BeTrue();
        one.Cluster.UnixMs += 10_000;
        one.Report(index: 0, 3);

        one.Targets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Confirm_DoesNotCoverTheNextOutage()
    {
        one.Cluster.Register(3);
        one.Report(index: 0, 3);
        one.Cluster.Do(one.Confirmation(3)).IsAccepted.Should().BeTrue();

        one.LetWorker3MissWrites(index: 900);

        one.State.IsComplete(one.Shard, 3).Should().BeFalse();
    }

    [Theory]
    [InlineData("restarted", "it changed during the scrub: worker 3 registered again")]
    [InlineData("starting", "has not sent a heartbeat since it started")]
    [InlineData("away", "it changed during the scrub: worker 3 is unhealthy")]
    [InlineData("stopped", "it does not serve shard 1")]
    [InlineData("epoch", "the members of shard 1 changed")]
    [InlineData("forgotten", "the history does not reach back")]
    public void Confirm_AfterAChangeDuringTheScrub_IsRefused(string change, string reason)
    {
        var confirmation = one.Confirmation(3);
        switch (change)
        {
            case "restarted" or "starting":
                one.Cluster.Register(3);
                one.Report(index: 300, change == "restarted" ? 3UL : 1UL);
                break;
            case "away":
                one.Cluster.Silence(3);
                one.Report(index: 300, 3);
                break;
            case "stopped":
                one.Cluster.Do(TestCluster.Heartbeat(3));
                break;
            case "epoch":
                one.Cluster.Put(one.Shard with { Epoch = 2 });
                break;
            default:
                one.Cluster.Do(new UpdateSettings([new SettingValue("history_kept", 1)]));
                one.Cluster.Register(5);
                one.Cluster.Do(new UpdateSettings([new SettingValue("history_kept", 1_000)]));
                break;
        }

        var outcome = one.Cluster.Do(confirmation);

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.ToString().Should().Contain(reason);
        one.Shard.IsMarkedOn(3).Should().BeTrue();
    }

    [Fact]
    public void Confirm_ThatOmitsAShardOfTheWorker_IsRefused() =>
        one.Cluster.Do(one.Confirmation(3) with { Shards = [] }).Message.ToString().Should().EndWith("its copy of shard 1 was not checked");

    [Fact]
    public void Confirm_WhileAMemberIsJoining_IsRefused()
    {
        var cluster = OneMove.CatchingUp();

        cluster.Do(new ConfirmCopies(4, cluster.Current.Revision, [new CheckedShard(1, 2)])).Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void Confirm_OfASearchOnlyWorker_ClearsItsMark()
    {
        one.AddSearchOnly();
        one.Mark(6);

        one.Cluster.Do(one.Confirmation(6)).Should().Be(CommandOutcome.Accepted(1));

        one.Targets.Should().Equal(1, 2, 6);
        one.Shard.CompleteCopies!.Value.Should().Equal(1UL, 2UL);
    }
}
