using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Plays every scenario file in virtual time against the driver's code.</summary>
public sealed class ScenarioTests(ITestOutputHelper output)
{
    // The other scenarios have more workers or more simulated time. They run only in the "Long" test category.
    private static readonly string[] SmallScenarios =
    [
        "addresses-change", "drain-one", "driver-leader-killed-at-rest", "restart-in-turn", "search-only",
        "three-workers-one-wiped", "worker-killed",
    ];

    public static TheoryData<string> Files => [.. SmallScenarios];

    public static TheoryData<string> LargeFiles => [.. ScenarioNames.Except(SmallScenarios)];

    private static IEnumerable<string> ScenarioNames =>
        Directory.GetFiles(GetScenarioDirectory(), "*.json").Select(path => Path.GetFileNameWithoutExtension(path)!).Order(StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(Files))]
    [Trait("Category", "Long")]
    public void Play_ScenarioFile_MeetsItsEndConditions(string name) => Play(name);

    [Theory]
    [MemberData(nameof(LargeFiles))]
    [Trait("Category", "Long")]
    public void Play_LargeScenarioFile_MeetsItsEndConditions(string name) => Play(name);

    [Fact]
    public void ScenarioFiles_AllRequireThreeReplicasAndAnEvenSpread()
    {
        foreach (var name in ScenarioNames)
        {
            var endConditions = ScenarioFile.Read(Path.Combine(GetScenarioDirectory(), name + ".json")).End;

            // For a day, balancing gives no repaired shard back to the worker that has damaged it.
            var spread = name == "copies-damaged" ? 16 : 1;
            (endConditions.Replicas, endConditions.Spread)
                .Should().Be((3, spread), "{0} must not relax the default end conditions", name);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_SameSeed_GivesTheSameRun()
    {
        var scenario = ScenarioFile.Read(Path.Combine(GetScenarioDirectory(), "worker-flapping.json")) with { LossPerMille = 50 };

        var firstRun = VirtualScenario.Play(scenario);
        var secondRun = VirtualScenario.Play(scenario);
        var otherSeedRun = VirtualScenario.Play(scenario with { Seed = scenario.Seed + 1 });

        SummarizeRun(secondRun).Should().Equal(SummarizeRun(firstRun));
        SummarizeRun(otherSeedRun).Should().NotEqual(SummarizeRun(firstRun));
    }

    internal static string GetScenarioDirectory() => Path.Combine(AppContext.BaseDirectory, "Scenarios", "Files");

    private void Play(string name)
    {
        var scenario = ScenarioFile.Read(Path.Combine(GetScenarioDirectory(), name + ".json"));

        var (report, failures, _) = ScenarioVerdict.Play(scenario);

        ScenarioReportFormatter.WriteSummary(report, output.WriteLine);
        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        failures.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        AssertFaultsTookEffect(scenario, report);
    }

    // Verify that the faults took effect. Otherwise the scenario would prove nothing.
    private static void AssertFaultsTookEffect(Scenario scenario, ScenarioReport report)
    {
        if (scenario.Steps.Any(step => step.Fault == DriverFault.LeaveFreeze))
        {
            report.EventLog.Should().ContainSingle(line => line.EndsWith("the freeze has ended", StringComparison.Ordinal));
        }

        if (scenario.Steps.Any(step => step.Lie == WorkerLie.RunsForeignShards))
        {
            report.Tally.RefusedHeartbeats.Should().BePositive("heartbeats with unassigned shards are refused");
        }
    }

    private static string[] SummarizeRun(ScenarioReport report) =>
        [report.Duration.ToString(), .. report.EventLog, $"{report.Tally.AddedMembers} {report.Tally.RefusedHeartbeats}"];
}
