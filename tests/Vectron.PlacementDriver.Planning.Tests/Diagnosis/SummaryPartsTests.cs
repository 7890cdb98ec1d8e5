using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Findings supply the parts from which a summary is written.</summary>
public sealed class SummaryPartsTests
{
    [Fact]
    public void DeadWorker_KeepsTheWarningAndTheCommandInItsStep()
    {
        var finding = Stop("a a a", 2).State.GetFinding("worker-down")!;

        finding.NextStep.Should().Contain("do not restart it").And.EndWith("'vectron-pd worker disk-lost 2'");
        finding.GroupStep.Should().Contain("do not restart it").And.EndWith("'vectron-pd worker disk-lost ID'");
        finding.Essential.Should().Contain("do not restart it");
    }

    [Fact]
    public void DeadZone_KeepsTheWarningAndTheCommandInItsStep() =>
        Stop("a a b b c c", 1, 2).State.GetFinding("common-cause")!.NextStep.Should()
            .ContainAll("do not restart them", "worker disk-lost ID");

    [Theory]
    [InlineData("a a a", new ulong[] { 2 })]
    [InlineData("a a b b c c", new ulong[] { 1, 2 })]
    [InlineData("a a a", new ulong[] { 2, 3 })]
    public void AdviceAgainstARestart_IsMarked(string zones, ulong[] stoppedIds)
    {
        var findings = HealthReport.Of(Stop(zones, stoppedIds).State).Findings;

        findings.Where(finding => finding.WarnsAgainstRestart).Should().NotBeEmpty().And.Equal(findings.Where(
            finding => finding.Essential.Contains("not restart") || finding.Advice.Contains("restart none")));
    }

    [Fact]
    public void SilentWorkerInMaintenance_IsSaidToBe()
    {
        var fleet = Stop("a a a", 2);
        var worker = fleet.State.Workers[2] with { MaintenanceUntilUnixMs = long.MaxValue };
        var state = fleet.State with { Workers = fleet.State.Workers.SetItem(2, worker) };

        var finding = state.GetFinding("worker-down")!;

        finding.Brief.Should().EndWith("is silent and in maintenance");
        finding.Problem.Should().StartWith(finding.Brief);
    }

    [Fact]
    public void HungWorkerWithoutTheChanges_GetsThemAtTheSameRestart()
    {
        var fleet = new Fleet("a a a", kind: FleetKind.Today).CreateCollection();

        fleet.Cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));

        fleet.State.GetFinding("worker-hung")!.Essential.Should()
            .Match("*ASYNC_INDEX=0*worker-changes.md at the same restart, and then run 'vectron-pd scrub --all'");
    }

    [Fact]
    public void ShardFindings_NameOnlyTheWorkersWhoseReplicasAreMissing()
    {
        var finding = Stop("a a a", 2).State.GetFinding("shards-at-risk")!;

        finding.RelatedWorkerIds.Should().Equal(2UL);
        finding.WorkerIds.Should().BeEmpty();
        finding.Brief.Should().EndWith("majority if one more worker fails").And.NotContain("(");
        finding.Essential.Should().Be("stop no other worker");
    }

    [Fact]
    public void ShardFindings_NameAHungWorkerToo()
    {
        var fleet = new Fleet("a a a").CreateCollection();

        fleet.Cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));

        fleet.State.GetFinding("shards-under-replicated")!.RelatedWorkerIds.Should().Equal(2UL);
    }

    [Fact]
    public void WaitingRepair_GivesItsReasonApartFromItsProgress()
    {
        var state = Stop("a a a", 2).State;
        List<string> reasons = [];

        var sentences = MoveProgress.Of(state).Judge(state, reasons).Sentences;

        var reason = reasons.Should().ContainSingle().Which;
        sentences.Should().Contain(sentence => sentence.EndsWith($"is waiting. {reason}", StringComparison.Ordinal));
        state.GetFinding("shards-under-replicated")!.Progress.Should().BeEmpty();
    }

    private static Fleet Stop(string zones, params ulong[] workerIds)
    {
        var fleet = new Fleet(zones).CreateCollection();
        fleet.StopWorkers(workerIds);
        fleet.Workers.RunFor(35_000);
        return fleet;
    }
}
