using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Copies;

/// <summary>Worker 3 has missed writes, and a scrub has marked its copy as incomplete.</summary>
public sealed class ConfirmCopiesTests
{
    private readonly OneShard oneShard = new();

    public ConfirmCopiesTests()
    {
        oneShard.LetWorker3MissWrites();
        oneShard.Mark(3);
    }

    [Fact]
    public void Confirm_MarksExistingCopiesCompleteButNotFutureCopies()
    {
        oneShard.Cluster.Do(oneShard.Confirmation(3)).Should().Be(CommandOutcome.Accepted(1));

        oneShard.Targets.Should().Equal(1, 2, 3);
        oneShard.Shard.MarkedCopies.Should().BeNull();
        oneShard.Shard.MissingVectors.Should().BeNull();
        oneShard.Cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty");
    }

    [Fact]
    public void Confirm_KeepsTheMarksOfOtherWorkers()
    {
        oneShard.Mark(1);

        oneShard.Cluster.Do(oneShard.Confirmation(3));

        oneShard.Targets.Should().Equal(2, 3);
    }

    [Fact]
    public void Confirm_RightAfterARefillAndRestart_IsNotUndoneByEarlierMissedWrites()
    {
        oneShard.Cluster.Register(3);
        oneShard.Report(index: 900, 1, 2);
        oneShard.Report(index: 0, 3);

        oneShard.Cluster.Do(oneShard.Confirmation(3)).IsAccepted.Should().BeTrue();
        oneShard.Cluster.UnixMs += 10_000;
        oneShard.Report(index: 0, 3);

        oneShard.Targets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Confirm_DoesNotCoverTheNextOutage()
    {
        oneShard.Cluster.Register(3);
        oneShard.Report(index: 0, 3);
        oneShard.Cluster.Do(oneShard.Confirmation(3)).IsAccepted.Should().BeTrue();

        oneShard.LetWorker3MissWrites(index: 900);

        oneShard.State.IsComplete(oneShard.Shard, 3).Should().BeFalse();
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
        var confirmation = oneShard.Confirmation(3);
        switch (change)
        {
            case "restarted" or "starting":
                oneShard.Cluster.Register(3);
                oneShard.Report(index: 300, change == "restarted" ? 3UL : 1UL);
                break;
            case "away":
                oneShard.Cluster.Silence(3);
                oneShard.Report(index: 300, 3);
                break;
            case "stopped":
                oneShard.Cluster.Do(TestCluster.Heartbeat(3));
                break;
            case "epoch":
                oneShard.Cluster.Put(oneShard.Shard with { Epoch = 2 });
                break;
            default:
                oneShard.Cluster.Do(new UpdateSettings([new SettingValue("history_kept", 1)]));
                oneShard.Cluster.Register(5);
                oneShard.Cluster.Do(new UpdateSettings([new SettingValue("history_kept", 1_000)]));
                break;
        }

        var outcome = oneShard.Cluster.Do(confirmation);

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.ToString().Should().Contain(reason);
        oneShard.Shard.IsMarkedOn(3).Should().BeTrue();
    }

    [Fact]
    public void Confirm_ThatOmitsAShardOfTheWorker_IsRefused() =>
        oneShard.Cluster.Do(oneShard.Confirmation(3) with { Shards = [] }).Message.ToString().Should().EndWith("its copy of shard 1 was not checked");

    [Fact]
    public void Confirm_WhileAMemberIsJoining_IsRefused()
    {
        var cluster = OneMove.CatchingUp();

        cluster.Do(new ConfirmCopies(4, cluster.Current.Revision, [new CheckedShard(1, 2)])).Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void Confirm_OfASearchOnlyWorker_ClearsItsMark()
    {
        oneShard.AddSearchOnly();
        oneShard.Mark(6);

        oneShard.Cluster.Do(oneShard.Confirmation(6)).Should().Be(CommandOutcome.Accepted(1));

        oneShard.Targets.Should().Equal(1, 2, 6);
        oneShard.Shard.CompleteCopies!.Value.Should().Equal(1UL, 2UL);
    }
}
