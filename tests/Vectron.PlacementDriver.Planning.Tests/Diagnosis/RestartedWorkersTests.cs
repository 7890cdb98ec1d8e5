using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Freezing;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>What operators are told about workers that restart while the cluster is frozen.</summary>
public sealed class RestartedWorkersTests
{
    private const string Page = "docs/reference/disasters.md#all-workers-are-down";

    [Theory]
    [InlineData(FleetKind.Today, new ulong[] { 1, 2 })]
    [InlineData(FleetKind.Today, new ulong[] { 1, 2, 3 })]
    [InlineData(FleetKind.FullSnapshots, new ulong[] { 1, 2, 3 })]
    [InlineData(FleetKind.Basic, new ulong[] { 1, 2, 3 })]
    public void RestartedMajority_IsNotToldToStart_AndServesAfterAForcedEnd(FleetKind kind, ulong[] restartedIds)
    {
        var fleet = CreateFrozenFleet(kind);

        Restart(fleet, restartedIds);

        fleet.State.GetFindingsText("frozen").Should().Contain(Page);
        GetAllAdvice(fleet).Should().NotContainAny("Start worker", "missing workers back");

        fleet.Cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        GetAllAdvice(fleet).Should().NotContain(Page);
        fleet.RunMinutes(1);
        HealthReport.Of(fleet.State).LeaderlessShardCount.Should().Be(0);
    }

    [Fact]
    public void RestartedMinority_IsNotToldToStart_AndIsNoObstacle()
    {
        var fleet = CreateFrozenFleet(FleetKind.Today);

        Restart(fleet, 1);

        fleet.State.GetFindingsText("shards-at-risk").Should().Contain(Page).And.NotContain("missing workers back");
        fleet.State.GetFindingsText("frozen").Should().NotContain(Page);
    }

    [Fact]
    public void SilentWorkers_AreStillCalledMissing()
    {
        var fleet = CreateFrozenFleet(FleetKind.Today);

        fleet.StopWorkers(1, 2);
        fleet.RunMinutes(1);

        GetAllAdvice(fleet).Should().Contain("bring the missing workers back: a shard").And.NotContain(Page);
    }

    private static Fleet CreateFrozenFleet(FleetKind kind)
    {
        var fleet = new Fleet("a a a", kind: kind).CreateCollection();
        fleet.RunMinutes(2);
        fleet.Cluster.Apply(new DeclareRestore(""));
        fleet.Cluster.UnixMs += 1_000;
        return fleet;
    }

    // A worker that has restarted gets an empty list, so its heartbeats name no shard.
    private static void Restart(Fleet fleet, params ulong[] ids)
    {
        foreach (var id in ids)
        {
            fleet.Workers.Restart(id);
            fleet.Cluster.SendHeartbeat(id);
        }
    }

    private static string GetAllAdvice(Fleet fleet) => string.Join(
        '\n', HealthReport.Of(fleet.State).Findings.Select(finding => $"{finding.Advice} {finding.Outlook}"));
}
