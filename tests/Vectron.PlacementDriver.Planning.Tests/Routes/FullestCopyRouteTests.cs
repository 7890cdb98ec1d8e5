using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>A scrub marks worker 1. Workers 2 and 3 joined late, and lack its oldest vectors.</summary>
public sealed class FullestCopyRouteTests
{
    private static readonly CopyFinding[] Mark = [new(1, CopyVerdict.Lacking, HeldPercent: 50)];

    private SingleShardFixture fixture = new();

    public FullestCopyRouteTests() => fixture.Cluster.SetReasons(1, CopyReason.Late, 2, 3);

    [Theory]
    [InlineData(0, 4, new ulong[] { 2, 3 })]
    [InlineData(5, 1, new ulong[] { 1 })]
    [InlineData(4, 1, new ulong[] { 1, 2, 3 })]
    [InlineData(1, 4, new ulong[] { 1, 2, 3 })]
    [InlineData(4, 4, new ulong[] { 1, 2, 3 })]
    [InlineData(null, 4, new ulong[] { 1, 2, 3 })]
    [InlineData(4, null, new ulong[] { 1, 2, 3 })]
    [InlineData(null, null, new ulong[] { 1, 2, 3 })]
    public void Route_NamesTheSideWhoseShareLeadsClearly(int? heldByMarked, int? heldByLate, ulong[] routedIds)
    {
        Scrub(heldByMarked, heldByLate);

        fixture.RouteTargets.Should().BeEquivalentTo(routedIds);
    }

    // Worker 1 holds 3,040 vectors, the others hold 1,040, and 40 are common. Each sample has 200 vectors.
    [Fact]
    public void SamplingNoise_NeverTakesTheFullestCopyOutOfTheRoute()
    {
        const int ScrubCount = 12_000, CommonCount = 40, SampleSize = 200;
        var random = new Random(1);
        fixture.Cluster.SetReasons(1, CopyReason.Late, 2, 3);
        var shares = Enumerable.Range(0, ScrubCount).Select(_ => (DrawShare(1_040), DrawShare(3_040))).Distinct();

        var wrongShares = new List<(int, int)>();
        foreach (var (heldByMarked, heldByLate) in shares)
        {
            Scrub(heldByMarked, heldByLate);
            if (!fixture.RouteTargets.Contains(1UL))
            {
                wrongShares.Add((heldByMarked, heldByLate));
            }
        }

        wrongShares.Should().BeEmpty();

        // A sample has no vector twice.
        int DrawShare(int holderCount)
        {
            var heldCount = 0;
            for (var drawn = 0; drawn < SampleSize; drawn++)
            {
                heldCount += random.Next(holderCount - drawn) < CommonCount - heldCount ? 1 : 0;
            }

            return 100 * heldCount / SampleSize;
        }
    }

    [Fact]
    public void Route_DoesNotDependOnFullSnapshots()
    {
        fixture = new(hasFullSnapshots: true);
        fixture.Cluster.SetReasons(1, CopyReason.Late, 2, 3);

        Scrub(heldByMarked: 5, heldByLate: 1);

        fixture.RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void PairWithoutADifference_CountsAsTheWholeSample()
    {
        fixture.MarkIncomplete(1, 2, 3);

        fixture.Scrub(differences: [Lacks(2, holderId: 1, 96)]);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 3]);
    }

    [Fact]
    public void CopiesThatOutdoEachOtherInACircle_AllStay()
    {
        fixture.MarkIncomplete(1, 2, 3);

        fixture.Scrub(differences: [Lacks(1, holderId: 2, 50), Lacks(2, holderId: 3, 50), Lacks(3, holderId: 1, 50)]);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void CompleteCopies_AreNotRankedByShares()
    {
        fixture = new();

        fixture.Scrub(differences: [Lacks(1, holderId: 2, 10), Lacks(2, holderId: 3, 90), Lacks(3, holderId: 2, 50)]);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void FullerCopy_WithANewReason_DemotesNobody_EvenAfterAScrubWithoutIt()
    {
        Scrub(heldByMarked: 5, heldByLate: 1);

        LetWorker1MissWrites();
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);

        var result = new ScrubResult(fixture.State.Revision, 900, [], [Lacks(2, 3, 99), Lacks(3, 2, 99)]);
        fixture.Cluster.Apply(new RecordScrub([new ScrubbedShard(1, fixture.Shard.Epoch, [2, 3], [], result)]));
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void FullerCopy_WithAReasonFromDuringTheScrub_DemotesNobody()
    {
        fixture.MarkIncomplete(1);
        var start = fixture.State.Revision;
        LetWorker1MissWrites();

        fixture.Scrub(differences: CreateDifferences(heldByMarked: 5, heldByLate: 1), revision: start);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void EmptierCopy_WithANewReason_StaysOut()
    {
        Scrub(heldByMarked: 0, heldByLate: 4);

        LetWorker1MissWrites();

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Fact]
    public void FullerCopy_InMaintenance_DemotesNobody()
    {
        Scrub(heldByMarked: 5, heldByLate: 1);

        fixture.SetMaintenance(1);

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Fact]
    public void FullerCopy_ThatNamesNoLeader_DemotesNobody()
    {
        Scrub(heldByMarked: 5, heldByLate: 1);

        fixture.Cluster.Apply(MoveScenario.CreateHeartbeat(worker: 1, fixture.Shard.Epoch, index: 150));

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Theory]
    [InlineData(null, null, Level5.ContinuousScrubs)]
    [InlineData(100, null, Level12.DifferenceShares)]
    [InlineData(101, "held_percent must be from 0 to 100", Level12.DifferenceShares)]
    [InlineData(-1, "held_percent must be from 0 to 100", Level12.DifferenceShares)]
    public void Share_MustBeAPercentage_AndNeedsItsLevel(int? share, string? error, int level)
    {
        var command = new RecordScrub([new ScrubbedShard(1, 1, [1, 2], [], new(1, 0, [], [Lacks(1, 2, share)]))]);

        (command.Validate(), command.GetRequiredFeatureLevel()).Should().Be((error, level));
    }

    private static CopyDifference Lacks(ulong workerId, ulong holderId, int? heldPercent) =>
        new(workerId, holderId) { HeldPercent = heldPercent };

    private static CopyDifference[] CreateDifferences(int? heldByMarked, int? heldByLate) =>
        [Lacks(1, 2, heldByMarked), Lacks(1, 3, heldByMarked), Lacks(2, 1, heldByLate), Lacks(3, 1, heldByLate)];

    private void Scrub(int? heldByMarked, int? heldByLate) =>
        fixture.Scrub(Mark, CreateDifferences(heldByMarked, heldByLate));

    private void LetWorker1MissWrites()
    {
        fixture.ReportAppliedIndex(900, 2, 3);
        fixture.Cluster.Register(1);
        fixture.ReportAppliedIndex(900, 1);
    }
}
