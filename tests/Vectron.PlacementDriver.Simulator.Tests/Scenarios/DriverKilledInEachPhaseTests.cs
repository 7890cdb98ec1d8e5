using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.StateMachine.Moves;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Kills the driver's leader in each phase of a move. A first run records when each phase begins. Each later run kills
/// the leader at one of those times, which works because runs with the same seed are identical up to the kill.
/// </summary>
[Trait("Category", "Long")]
public sealed class DriverKilledInEachPhaseTests(ITestOutputHelper output)
{
    private static readonly TimeSpan KillDelay = TimeSpan.FromMilliseconds(1);

    [Theory]
    [InlineData("worker-killed", MovePhase.Starting, MovePhase.Adding, MovePhase.CatchingUp, MovePhase.RemovalDue, MovePhase.Removing)]
    [InlineData("drain-one", MovePhase.Starting, MovePhase.Adding, MovePhase.CatchingUp, MovePhase.RemovalDue, MovePhase.Removing)]
    public void Play_LeaderKilledAtTheStartOfEachPhase_MoveCompletes(string scenarioName, params MovePhase[] expectedPhases)
    {
        var scenario = ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), scenarioName + ".json"));
        var phaseStartTimes = new SortedDictionary<MovePhase, TimeSpan>();
        var baseline = VirtualScenario.Play(scenario, (at, state) =>
        {
            foreach (var id in state.MovingShards)
            {
                phaseStartTimes.TryAdd(state.Shards[id].Move!.Phase, at);
            }
        });
        baseline.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(baseline));
        phaseStartTimes.Keys.Should().Contain(expectedPhases);

        foreach (var (phase, at) in phaseStartTimes)
        {
            var killStep = new ScenarioStep
            {
                At = at + KillDelay - baseline.ReadyAt,
                Do = StepKind.Driver,
                Fault = DriverFault.LeaderKilled,
                For = TimeSpan.FromSeconds(4),
            };

            // The kill changes the order of repairs, so balancing may need one extra move.
            var report = VirtualScenario.Play(scenario with
            {
                Steps = scenario.Steps.Add(killStep),
                End = scenario.End with { Moves = scenario.End.Moves + 1 },
            });

            output.WriteLine($"{phase}: killed at {at:hh\\:mm\\:ss\\.fff}, recovered at {report.Duration:hh\\:mm\\:ss}, moves {report.Moves}");
            report.MissedGoals.Should().BeEmpty("the scenario must pass if the leader is killed in phase {0}:\n{1}", phase, ScenarioReportFormatter.FormatDiagnostics(report));
        }
    }
}
