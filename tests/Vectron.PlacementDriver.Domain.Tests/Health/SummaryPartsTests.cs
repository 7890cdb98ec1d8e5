using Vectron.PlacementDriver.Domain.Answers;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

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
    public void WaitingRepair_GivesItsReasonApartFromItsProgress()
    {
        var state = Stop("a a a", 2).State;
        List<string> reasons = [];

        var sentences = MoveProgress.Of(state).Describe(state, reasons);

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
