using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Moves replicas while a gateway writes and reads continuously, using routes that it caches for 30 seconds.
/// </summary>
public sealed class CachedRoutesTests
{
    // A worker becomes unhealthy after 30 s of silence, and routes stay cached for another 30 s.
    private static readonly TimeSpan TimeToNotice = TimeSpan.FromSeconds(65);

    [Theory]
    [InlineData("drain-one")]
    [InlineData("cluster-doubled")]
    public void Play_DrainOrRebalance_NoCallFails(string name)
    {
        var report = Play(name, fullSnapshots: true);

        report.Moves.Should().BePositive();
        report.Requests.LastFailure.Should().BeNull("{0}", ScenarioText.Explain(report));
    }

    [Theory]
    [InlineData("worker-killed", true)]
    [InlineData("three-workers-one-wiped", true)]
    [InlineData("three-workers-one-wiped", false)]
    public void Play_Repair_CallsFailOnlyUntilTheDeadWorkerIsNoticed(string name, bool fullSnapshots)
    {
        var report = Play(name, fullSnapshots);

        report.Moves.Should().BePositive();
        var diedAt = report.ReadyAt + report.Scenario.Steps[0].At;
        (report.Requests.LastFailure ?? diedAt).Should().BeLessThan(diedAt + TimeToNotice, "{0}", ScenarioText.Explain(report));
    }

    private static ScenarioReport Play(string name, bool fullSnapshots) => VirtualScenario.Play(
        ScenarioFile.Read(Path.Combine(ScenarioTests.Folder(), name + ".json")) with { FullSnapshots = fullSnapshots });
}
