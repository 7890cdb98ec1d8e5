using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.Scenarios;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// A new driver imports a running cluster. The workers, which already hold data, then switch to that driver. Data that
/// is still needed must not be deleted, no shard's Raft group may be bootstrapped twice, and every response must be
/// correct. Afterwards, repairs, drains and balancing must work normally.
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
                // The new driver cannot tell from the import whether the workers' Raft snapshots include the vectors.
                // The operator declares that they do by setting trust_replicas.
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
