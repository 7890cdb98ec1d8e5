using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Restarts the workers of shards whose last write is in a snapshot, and then drains one of them.</summary>
[Trait("Subject", "Copies")]
public sealed class IdleShardTests
{
    private static readonly TimeSpan DrainAt = TimeSpan.FromMinutes(3);

    private static readonly Scenario RestartThenDrain = new()
    {
        Workers = 3,
        Spare = 1,
        Vectors = RandomScenario.VectorsUpToFirstSnapshot,
        Idle = true,
        ForgetsIndex = true,
        Steps =
        [
            new() { At = TimeSpan.FromSeconds(15), Do = StepKind.Restart, Workers = "all" },
            new() { At = DrainAt - TimeSpan.FromSeconds(15), Do = StepKind.Start, Workers = "spare" },
            new() { At = DrainAt, Do = StepKind.Drain, Workers = "1" },
        ],
        End = new() { Within = TimeSpan.FromMinutes(5), Quiet = TimeSpan.FromSeconds(10) },
    };

    [Fact]
    [Trait("Category", "Long")]
    public void Play_LeadersReportZero_MovesNothingAndLosesNothing()
    {
        var report = VirtualScenario.Play(RestartThenDrain);

        report.IsPermanentFailure.Should().BeFalse("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        (report.Tally.AddedMembers, report.Tally.RemovedMembers).Should().Be((0, 0));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_LeadersReportZeroUntilWritesResume_FinishesTheDrain()
    {
        var pause = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.PauseWrites, For = 2 * DrainAt };
        var scenario = RestartThenDrain with
        {
            Idle = false,
            Steps = RestartThenDrain.Steps.Insert(0, pause),
            End = new(),
        };

        var report = VirtualScenario.Play(scenario);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_WorkersKeepTheirIndex_FinishesTheDrainWithoutAWrite()
    {
        var scenario = RestartThenDrain.WithWorkerKind(WorkerKind.FullSnapshots) with { End = new() };

        var report = VirtualScenario.Play(scenario);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }
}
