using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Workers that are silent together get one finding for what they share.</summary>
public sealed class CommonCauseTests
{
    private const string Check = "common-cause";

    [Theory]
    [InlineData("a b c", 3, "all 3 workers have stopped *")]
    [InlineData("c c a a b b", 2, "both workers in zone 'c' have stopped *")]
    [InlineData("a b a b c c", 4, "all 4 workers in zones 'a', 'b' have stopped *")]
    [InlineData("a a b b c c d d e e", 8, "all 8 workers in zones 'a', 'b', 'c' and 1 more have stopped *")]
    [InlineData("a a a a a a a a a a b c", 9, "9 of the 10 workers in zone 'a' have stopped *")]
    [InlineData("a/1 a/1 a/2 b/1", 2, "both workers in rack '1' of zone 'a' have stopped *")]
    [InlineData("a/1 a/1 b/1", 2, "both workers in zone 'a' have stopped *")]
    [InlineData("a b c a b c", 3, "workers 1, 2 and 3 fell silent together, at about *")]
    public void Report_BeginsWithWhatTheWorkersShare(string locations, int silentCount, string problem)
    {
        var fleet = new Fleet(locations).CreateCollection();
        fleet.Cluster.MarkUnhealthy(GetIdsUpTo(silentCount));

        var findings = HealthReport.Of(fleet.State).Findings;

        findings.Should().ContainSingle(finding => finding.CheckName == Check);
        findings[0].Problem.Should().Match(problem);
        findings[0].WorkerIds.Should().Equal(GetIdsUpTo(silentCount));
        findings[0].Advice.Should().Contain("proxy").And.NotContain("disk-lost");
        findings.Where(finding => finding.HasCommonCause).Should().HaveCount(silentCount)
            .And.OnlyContain(finding => finding.CheckName == "worker-down");
    }

    [Theory]
    [InlineData("a", 1)]
    [InlineData("a b c", 2)]
    [InlineData("a a a b", 2)]
    [InlineData("default-zone/default-rack default-zone/default-rack b", 2)]
    public void WorkersThatShareNothing_HaveNoCommonCause(string locations, int silentCount)
    {
        var fleet = new Fleet(locations);

        fleet.Cluster.MarkUnhealthy(GetIdsUpTo(silentCount));

        fleet.State.GetFinding(Check).Should().BeNull();
    }

    [Theory]
    [InlineData("one:1", "ONE:2", "", "on host 'one'")]
    [InlineData("[fd00::1]:1", "[fd00::1]:2", "", "on host '[fd00::1]'")]
    [InlineData("one:1", "two:1", "west", "in region 'west'")]
    public void Finding_NamesASharedHostOrRegion(string first, string second, string region, string place)
    {
        var cluster = TestCluster.WithWorkers(1);
        var location = new WorkerLocation(Rack: "", Zone: "", region);
        cluster.Apply(TestCluster.Registration(2, "") with { GrpcAddress = first, Location = location });
        cluster.Apply(TestCluster.Registration(3, "") with { GrpcAddress = second, Location = location });
        cluster.Apply(TestCluster.Heartbeat(2));
        cluster.Apply(TestCluster.Heartbeat(3));

        cluster.MarkUnhealthy(2, 3);

        cluster.Current.GetFinding(Check)!.Problem.Should().Contain(place);
    }

    [Fact]
    public void WorkerThatFailedEarlier_IsNotPartOfTheGroup()
    {
        var fleet = new Fleet("a a a a a a");
        fleet.StopWorkers(2);
        fleet.RunMinutes(2);

        fleet.StopWorkers(1, 3, 4);
        fleet.RunMinutes(1);

        fleet.State.GetFinding(Check)!.WorkerIds.Should().Equal(1, 3, 4);
    }

    [Fact]
    public void WorkersThatWereStoppedOnPurpose_HaveNoCommonCause()
    {
        var fleet = new Fleet("a a a b");
        fleet.Cluster.Apply(new DrainWorker(1));
        fleet.Cluster.Apply(new SetWorkerMaintenance(2, fleet.Cluster.UnixMs + (10 * Fleet.MinuteMs)));

        fleet.Cluster.MarkUnhealthy(1, 2, 3);

        fleet.State.GetFinding(Check).Should().BeNull();
    }

    [Fact]
    public void WorkersWithoutReplicas_CauseNoError()
    {
        var fleet = new Fleet("a a b b b");

        fleet.Cluster.MarkUnhealthy(1, 2);

        fleet.State.GetFinding(Check)!.Severity.Should().Be(Severity.Warning);
    }

    [Theory]
    [InlineData(130, true)]
    [InlineData(131, false)]
    public void SummaryOfFurtherWorkers_IsCoveredOnlyIfAllOfThemAre(int silentCount, bool isCovered)
    {
        var fleet = new Fleet(string.Join(' ', Enumerable.Repeat("a", 130).Concat(Enumerable.Repeat("b", 30))));
        fleet.Cluster.MarkUnhealthy(GetIdsUpTo(silentCount));

        var findings = HealthReport.Of(fleet.State).Findings.ToLookup(finding => finding.CheckName);

        findings[Check].Single().Count.Should().Be(130);
        findings["worker-down"].Last().HasCommonCause.Should().Be(isCovered);
    }

    private static ulong[] GetIdsUpTo(int last) => [.. Enumerable.Range(1, last).Select(id => (ulong)id)];
}
