using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

[Trait("Subject", "Copies")]
public sealed class WipedWorkerTests
{
    /// <summary>
    /// If snapshots carry no vectors, a new replica may be empty. The wiped worker's replicas are replaced even then,
    /// because their data is already lost.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void Play_OneOfThreeWorkersWiped_AllReplicasAreReplacedWithinTenMinutes(bool fullSnapshots)
    {
        PlacementSnapshot? finalState = null;
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), "three-workers-one-wiped.json"));
        scenario.End.Within.Should().Be(TimeSpan.FromMinutes(10));

        var report = VirtualScenario.Play(scenario with { FullSnapshots = fullSnapshots }, (_, state) => finalState = state);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        finalState!.History.Entries.Count(entry => entry.Text.Code == MessageCode.RegistrationWithOtherDisk)
            .Should().Be(fullSnapshots ? 1 : 0);
        var completeReplicaCounts = finalState.Shards.Values.Select(shard => shard.Replicas.Count(id => finalState.IsCredible(shard, id)));
        completeReplicaCounts.Should().OnlyContain(count => count == (fullSnapshots ? 3 : 2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void Play_WipeWhileTheOnlyUpToDateReplicaIsDown_LosesNoWritesIfWorkersReportDiskIds(bool fullSnapshots)
    {
        var report = VirtualScenario.Play(CreateWipeDuringOutageScenario() with { ReportsDiskIds = true, FullSnapshots = fullSnapshots });

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    /// <summary>
    /// A documented limitation: if workers do not report their disk ids, a wiped worker keeps its old worker id. It can
    /// then vote, and so a replica that lacks recent writes is elected leader.
    /// </summary>
    [Fact]
    public void Play_UnreportedWipeWhileTheOnlyUpToDateReplicaIsDown_LosesWritesWithoutAnyMove()
    {
        var report = VirtualScenario.Play(CreateWipeDuringOutageScenario());

        report.MissedGoals.Should().Contain(text => text.Contains("vector", StringComparison.Ordinal));
        report.Moves.Should().Be(0);
        report.InvalidInstructions.Should().BeEmpty();
    }

    /// <summary>
    /// Another documented limitation: a wiped worker ignores the snapshot of a leader that reports index 0. Without
    /// disk ids, its heartbeats are those of a worker that has merely restarted and forgotten its index.
    /// </summary>
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [Trait("Category", "Long")]
    public void Play_WipeWhileTheLeadersReportZero_MissesVectorsOnlyWithoutDiskIds(bool reportsDiskIds, bool misses)
    {
        var scenario = new Scenario
        {
            Workers = 3,
            Vectors = RandomScenario.VectorsUpToFirstSnapshot,
            Idle = true,
            ForgetsIndex = true,
            ReportsDiskIds = reportsDiskIds,
            Steps =
            [
                new() { At = TimeSpan.FromSeconds(15), Do = StepKind.Restart, Workers = "all" },
                new() { At = TimeSpan.FromMinutes(3), Do = StepKind.Wipe, Workers = "1" },
                new() { At = TimeSpan.FromMinutes(5), Do = StepKind.Pause, Workers = "2-3" },
            ],
            End = new() { Within = TimeSpan.FromMinutes(5) },
        };

        var report = VirtualScenario.Play(scenario);

        report.IsPermanentFailure.Should().Be(misses, "{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.MissedGoals.Any(goal => goal.Contains("vector", StringComparison.Ordinal)).Should().Be(misses);
        report.InvalidInstructions.Should().BeEmpty();
    }

    // Worker 3 is down from the start, so only workers 1 and 2 get the first two minutes of writes. Then worker 2 stops
    // and worker 1 is wiped. Workers 1 and 3 come back before worker 2.
    private static Scenario CreateWipeDuringOutageScenario() => new()
    {
        Workers = 3,
        Steps =
        [
            new() { At = TimeSpan.Zero, Do = StepKind.Restart, Workers = "3", For = TimeSpan.FromMinutes(4) },
            new() { At = TimeSpan.FromMinutes(2), Do = StepKind.Restart, Workers = "2", For = TimeSpan.FromMinutes(4) },
            new() { At = TimeSpan.FromMinutes(3), Do = StepKind.Wipe, Workers = "1", For = TimeSpan.FromMinutes(1) },
        ],
    };
}
