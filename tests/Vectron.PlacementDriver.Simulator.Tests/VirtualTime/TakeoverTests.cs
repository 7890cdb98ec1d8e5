using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.Scenarios;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Workers with data switch to a new driver that has imported the cluster. No needed data may be deleted, no group may
/// be bootstrapped twice, and every response must be correct. Afterwards, repairs, drains and balancing must work
/// normally.
/// </summary>
[Trait("Category", "Long")]
public sealed class TakeoverTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Takeover_RunningCluster_LosesNoData(int seed, bool shouldRestartWorkers)
    {
        var scenario = new Scenario
        {
            Seed = seed,
            Workers = 8,
            Spare = 1,
            SearchOnly = 1,
            Collections = 2,
            Steps =
            [
                new() { At = TimeSpan.FromMinutes(20), Do = StepKind.Create, Collection = "later" },
                // An import does not reveal whether the workers' snapshots carry vectors, so the operator declares that
                // they do.
                new() { At = TimeSpan.FromMinutes(21), Do = StepKind.Set, Setting = "trust_replicas", Value = 1 },
                new() { At = TimeSpan.FromMinutes(22), Do = StepKind.Kill, Workers = "2" },
                new() { At = TimeSpan.FromMinutes(60), Do = StepKind.Start, Workers = "9" },
                new() { At = TimeSpan.FromMinutes(61), Do = StepKind.Drain, Workers = "4" },
                new() { At = TimeSpan.FromMinutes(90), Do = StepKind.Delete, Collection = "docs-2" },
            ],
        };

        var report = TakeoverScenario.Play(scenario, shouldRestartWorkers);

        ScenarioReportFormatter.WriteSummary(report, output.WriteLine);
        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.Tally.UnsafeDeletions.Should().Be(0);
        report.Tally.DoubleBootstraps.Should().Be(0);
        report.EventLog.Should().Contain(line => line.Contains("taken over", StringComparison.Ordinal));
    }
}
