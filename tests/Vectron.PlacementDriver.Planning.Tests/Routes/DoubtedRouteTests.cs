using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>A copy in doubt ranks last among its equals, but only beside a proven majority.</summary>
public sealed class DoubtedRouteTests
{
    private SingleShardFixture fixture = new();

    [Theory]
    [InlineData(new ulong[] { 3 }, new ulong[] { 1, 2 })]
    [InlineData(new ulong[] { 2 }, new ulong[] { 1, 3 })]
    [InlineData(new ulong[] { 2, 3 }, new ulong[] { 1, 2, 3 })]
    [InlineData(new ulong[] { 1, 2, 3 }, new ulong[] { 1, 2, 3 })]
    public void Doubt_CostsTheRouteOnlyWhileMostReplicasAreProven(ulong[] doubtedIds, ulong[] routedIds)
    {
        fixture.Cluster.SetReasons(1, CopyReason.Doubt, doubtedIds);

        fixture.RouteTargets.Should().BeEquivalentTo(routedIds);
    }

    [Fact]
    public void Doubt_BesideAGap_LeavesBothCompleteCopiesInTheRoute()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Doubt, 2);

        fixture.LetWorker3MissWrites();

        fixture.Reasons.Should().Equal(CopyReason.None, CopyReason.Doubt, CopyReason.Gap);
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2]);
    }

    [Fact]
    public void Doubt_IsBetterThanMaintenanceOrSilence()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Doubt, 3);

        fixture.SetMaintenance(1);
        fixture.Cluster.MarkUnhealthy(2);

        fixture.RouteTargets.Should().Equal(3);
    }

    [Fact]
    public void CleanScrub_BringsTheCopyBack()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Doubt, 3);

        fixture.Scrub();

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void Doubt_WithTrustedReplicas_IsIgnored()
    {
        fixture = new(trustsReplicas: true);

        fixture.Cluster.SetReasons(1, CopyReason.Doubt, 3);

        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }
}
