using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.StateMachine.Tests.Upgrades;

/// <summary>
/// Tests both sides of the checks for feature level 6. The levels are numbers here, so that a changed constant fails.
/// </summary>
public sealed class Level6Tests
{
    [Theory]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public void Scrub_ThatBeganBeforeAConfirmation_MarksTheCopyOnlyBelowLevel6(int level, bool isMarked)
    {
        var fixture = new SingleShardFixture(featureLevel: level);
        fixture.MarkIncomplete(3);
        var startRevision = fixture.State.Revision;
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Should().Be(CommandOutcome.Accepted(1));

        fixture.Scrub([new CopyFinding(3, CopyVerdict.Stale, 100)], revision: startRevision);

        fixture.Shard.GetMarkedWorkerIds().Contains(3UL).Should().Be(isMarked);
    }

    [Fact]
    public void Scrub_ThatBeganAfterAConfirmation_MarksTheCopy()
    {
        var fixture = new SingleShardFixture(featureLevel: 6);
        fixture.MarkIncomplete(3);
        fixture.Cluster.Apply(fixture.CreateConfirmation(3)).Should().Be(CommandOutcome.Accepted(1));

        fixture.Scrub([new CopyFinding(3, CopyVerdict.Stale, 100)]);

        fixture.Shard.GetMarkedWorkerIds().Should().Equal(3UL);
    }

    [Fact]
    public void EmptyResult_RequiresLevel6() =>
        CreateEmptyResult(new SingleShardFixture()).GetRequiredFeatureLevel().Should().Be(6);

    [Theory]
    [InlineData(5, false)]
    [InlineData(6, true)]
    public void Restore_RecordsTheRaiseOfTheEpochsFromLevel6On(int level, bool isRecorded)
    {
        var backup = TestCluster.WithOneShard(3, level).Current with { Identity = RestoreSteps.NewIdentity };
        var cluster = RestoreSteps.CreateCluster(level);

        cluster.Restore(backup).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze!.EpochsRaisedBy.HasValue.Should().Be(isRecorded);
    }

    private static RecordScrub CreateEmptyResult(SingleShardFixture fixture)
    {
        var result = new ScrubResult(fixture.State.Revision, 150, [], []) { IsEmpty = true };
        return new RecordScrub([new ScrubbedShard(1, fixture.Shard.Epoch, [], [], result)]);
    }
}
