using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>Tests routes after a scrub found that workers 2 and 3 lack a vector of worker 1, and marked none.</summary>
public sealed class DifferingRouteTests
{
    private static readonly CopyDifference[] OnlyOnWorker1 = [new(2, 1, "a"), new(3, 1, "a")];
    private static readonly CopyDifference[] OnlyOnWorker2 = [new(1, 2, "b"), new(3, 2, "b")];

    private readonly SingleShardFixture fixture = new();

    public DifferingRouteTests() => fixture.Scrub(differences: OnlyOnWorker1);

    [Fact]
    public void Route_NamesOnlyTheHolder_UntilACleanScrub()
    {
        fixture.RouteTargets.Should().Equal(1);

        fixture.Scrub();

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void HolderWithAGap_ThatLackedNothing_KeepsTheRoute()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Gap, 1);

        fixture.RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void HolderInMaintenance_LeavesTheRouteToTheOthers()
    {
        fixture.SetMaintenance(1);

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Fact]
    public void HolderWithAPoorIndex_LeavesTheRouteToTheOthers()
    {
        fixture.Cluster.SetShard(fixture.Shard with { PoorIndexes = [1] });

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void HolderThatIsMarkedOrSilent_DoesNotCountAgainstACopy(bool isMarked)
    {
        fixture.Scrub(differences: [new(2, 1, "a")]);
        fixture.RouteTargets.Should().BeEquivalentTo([1, 3]);

        if (isMarked)
        {
            fixture.MarkIncomplete(1);
        }
        else
        {
            fixture.Cluster.MarkUnhealthy(1);
        }

        fixture.RouteTargets.Should().BeEquivalentTo([2, 3]);
    }

    [Fact]
    public void CopiesThatEachLackSomething_Tie_AndRankAboveALateOne()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Late, 3);

        fixture.Scrub(differences: [.. OnlyOnWorker1, .. OnlyOnWorker2]);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2]);
    }

    [Fact]
    public void PoorIndex_AmongCopiesThatEachLackSomething_IsStillAvoided()
    {
        fixture.Scrub(differences: [.. OnlyOnWorker1, .. OnlyOnWorker2]);

        fixture.Cluster.SetShard(fixture.Shard with { PoorIndexes = [3] });

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2]);
    }
}
