using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Moves replicas while a gateway writes and reads continuously, using routes that it caches for 30 seconds.
/// </summary>
public sealed class CachedRoutesTests
{
    // A worker becomes unhealthy after 30 s of silence, and routes stay cached for another 30 s. Allow 5 s more.
    private static readonly TimeSpan MaxFailureWindow = TimeSpan.FromSeconds(65);

    [Theory]
    [InlineData("drain-one")]
    [InlineData("cluster-doubled")]
    public void Play_DrainOrRebalance_NoCallFails(string scenarioName)
    {
        var report = Play(scenarioName, fullSnapshots: true);

        report.Moves.Should().BePositive();
        report.Requests.LastFailureTime.Should().BeNull("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    [Theory]
    [InlineData("worker-killed", true)]
    [InlineData("three-workers-one-wiped", true)]
    [InlineData("three-workers-one-wiped", false)]
    public void Play_Repair_CallsFailOnlyUntilTheDeadWorkerLeavesTheCachedRoutes(string scenarioName, bool fullSnapshots)
    {
        var report = Play(scenarioName, fullSnapshots);

        report.Moves.Should().BePositive();
        var diedAt = report.ReadyAt + report.Scenario.Steps[0].At;
        (report.Requests.LastFailureTime ?? diedAt).Should().BeLessThan(diedAt + MaxFailureWindow, "{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    private static ScenarioReport Play(string scenarioName, bool fullSnapshots) => VirtualScenario.Play(
        ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), scenarioName + ".json")) with { FullSnapshots = fullSnapshots });
}
