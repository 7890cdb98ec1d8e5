using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Tests routes and advice after worker 1 was marked, while workers 2 and 3 have gaps.</summary>
public sealed class ScrubDifferencesTests
{
    private static readonly CopyFinding[] Mark = [new(1, CopyVerdict.Lacking, HeldPercent: 95)];
    private static readonly CopyDifference[] MissedWrite = [new(1, 2, "new"), new(1, 3, "new")];
    private static readonly CopyDifference[] MissedDelete = [new(2, 1, "old"), new(3, 1, "old")];

    private readonly SingleShardFixture fixture = new();

    public ScrubDifferencesTests() => fixture.Cluster.SetReasons(1, CopyReason.Gap, 2, 3);

    [Fact]
    public void CopiesThatLackOnlyDeletedVectors_RankAboveTheMarkedOne()
    {
        fixture.Scrub(Mark, [.. MissedWrite, .. MissedDelete]);

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
        fixture.State.GetFinding("copies-differ").Should().BeNull();
    }

    [Fact]
    public void NewcomersThatLackVectors_RankBelowANearlyCompleteMarkedCopy()
    {
        fixture.Cluster.SetShard(fixture.Shard with { Newcomers = [2, 3] });

        fixture.Scrub(Mark, [.. MissedWrite, .. MissedDelete]);

        fixture.RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void Newcomers_DoNotRankBelowAMarkedCopyThatHoldsNothingMore()
    {
        fixture.Cluster.SetShard(fixture.Shard with { Newcomers = [2, 3] });

        fixture.Scrub([new(1, CopyVerdict.Lacking, HeldPercent: 0)], [.. MissedWrite, new(2, 3, "a"), new(3, 2, "b")]);

        fixture.RouteTargets.Should().Contain([2, 3]);
    }

    // An import lists the copies that the former driver added late among the initial members.
    [Fact]
    public void LateInitialMembersThatLackVectors_RankBelowANearlyCompleteMarkedCopy()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Late, 2, 3);

        fixture.Scrub(Mark, [.. MissedWrite, .. MissedDelete]);

        fixture.RouteTargets.Should().Equal(1);
        fixture.State.GetFindingsText("copies-differ").Should().ContainAll("scrub docs", "a new collection");
    }

    // A late copy gets a gap as soon as it seems to lag.
    [Fact]
    public void ImportedCopiesThatMayHaveBeenLate_RankBelowANearlyCompleteMarkedCopy()
    {
        fixture.Cluster.SetShard(fixture.Shard with { Epoch = fixture.Shard.Epoch + EpochBump.Increment });

        fixture.Scrub(Mark, [.. MissedWrite, .. MissedDelete]);

        fixture.RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void GapAfterTheComparison_EndsTheBetterRank()
    {
        fixture.Scrub(Mark, MissedWrite);

        fixture.LetWorker3MissWrites();

        fixture.RouteTargets.Should().Equal(2);
        fixture.State.GetFindingsText("copies-marked").Should().NotContain("would remove");
    }

    [Theory]
    [InlineData(1, CopyReason.None)]
    [InlineData(2, CopyReason.Lacking)]
    public void Verdict_FromBeforeAConfirmation_IsDroppedForThatWorkerOnly(ulong confirmedId, CopyReason expected)
    {
        var start = fixture.State.Revision;
        fixture.Cluster.Apply(fixture.CreateConfirmation(confirmedId)).IsAccepted.Should().BeTrue();

        fixture.Scrub(Mark, MissedWrite, start);

        fixture.Reasons[0].Should().Be(expected);
    }
}
