using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Kills the driver's leader in each phase of a split and of a merge. Also restores a backup that predates a split.
/// </summary>
public sealed class DriverFaultsWhileSplittingTests(ITestOutputHelper output)
{
    private static readonly TimeSpan KillDelay = TimeSpan.FromMilliseconds(1);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_LeaderKilledAtTheStartOfEachPhase_SplitOrMergeCompletes()
    {
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), "split-and-merge.json"));
        var phaseStartTimes = new SortedDictionary<(ReshapeKind, ReshapePhase), TimeSpan>();
        var baseline = VirtualScenario.Play(scenario, (at, state) =>
        {
            foreach (var reshape in state.Reshapes.Values)
            {
                phaseStartTimes.TryAdd((reshape.Kind, reshape.Phase), at);
            }
        });
        baseline.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(baseline));
        phaseStartTimes.Should().HaveCount(4, "splits and merges each have two phases");

        foreach (var (phase, at) in phaseStartTimes)
        {
            var killStep = new ScenarioStep
            {
                At = at + KillDelay - baseline.ReadyAt,
                Do = StepKind.Driver,
                Fault = DriverFault.LeaderKilled,
                For = TimeSpan.FromSeconds(4),
            };

            var report = VirtualScenario.Play(scenario with { Steps = scenario.Steps.Add(killStep) });

            output.WriteLine($"{phase}: killed at {at:hh\\:mm\\:ss\\.fff}, ended at {report.Duration:hh\\:mm\\:ss}, {report.Shards} shards");
            report.MissedGoals.Should().BeEmpty("the scenario must pass if the leader is killed in phase {0}:\n{1}", phase, ScenarioReportFormatter.FormatDiagnostics(report));
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_RestoringABackupTakenBeforeASplit_LeavesTheClusterFrozenAndDeletesNothing()
    {
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), "driver-restored-mid-split.json"));
        var lateRestoreScenario = scenario with
        {
            Steps = [.. scenario.Steps.Select(step => step.Fault switch
            {
                DriverFault.Restore => step with { At = TimeSpan.FromMinutes(6) },
                DriverFault.LeaveFreeze => step with { At = TimeSpan.FromMinutes(7) },
                _ => step,
            }).OrderBy(step => step.At)],
            End = scenario.End with { Within = TimeSpan.FromMinutes(10) },
        };

        var report = VirtualScenario.Play(lateRestoreScenario);

        report.MissedGoals.Should().NotBeEmpty("the restored state has only the old shards, which no worker runs any more");
        report.EventLog.Should().Contain(line => line.Contains("workers are running shards that are unknown to this cluster", StringComparison.Ordinal))
            .And.NotContain(line => line.Contains("the freeze has ended", StringComparison.Ordinal));
        report.Tally.UnsafeDeletions.Should().Be(0);
    }
}
