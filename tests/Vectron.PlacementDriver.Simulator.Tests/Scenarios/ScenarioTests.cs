using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Plays every scenario file in virtual time against the driver's code.</summary>
public sealed class ScenarioTests(ITestOutputHelper output)
{
    // Scenarios with many workers. They run only as long tests.
    private static readonly string[] LargeScenarios = ["all-restart", "one-of-hundred-killed"];

    public static TheoryData<string> Files => [.. Names.Except(LargeScenarios)];

    public static TheoryData<string> LargeFiles => [.. LargeScenarios];

    private static IEnumerable<string> Names =>
        Directory.GetFiles(Folder(), "*.json").Select(path => Path.GetFileNameWithoutExtension(path)!).Order(StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(Files))]
    public void Play_File_MeetsItsEndConditions(string name) => Play(name);

    [Theory]
    [MemberData(nameof(LargeFiles))]
    [Trait("Category", "Long")]
    public void Play_LargeFile_MeetsItsEndConditions(string name) => Play(name);

    [Fact]
    public void Files_AllRequireThreeReplicasAndAnEvenSpread()
    {
        foreach (var name in Names)
        {
            var end = ScenarioFile.Read(Path.Combine(Folder(), name + ".json")).End;

            (end.Replicas, end.Spread).Should().Be((3, 1), "{0} must not relax the defaults", name);
        }
    }

    [Fact]
    public void Play_SameSeed_GivesTheSameRun()
    {
        var scenario = ScenarioFile.Read(Path.Combine(Folder(), "worker-flapping.json")) with { LossPerMille = 50 };

        var first = VirtualScenario.Play(scenario);
        var second = VirtualScenario.Play(scenario);
        var other = VirtualScenario.Play(scenario with { Seed = scenario.Seed + 1 });

        Figures(second).Should().Equal(Figures(first));
        Figures(other).Should().NotEqual(Figures(first));
    }

    internal static string Folder() => Path.Combine(AppContext.BaseDirectory, "Scenarios", "Files");

    private void Play(string name)
    {
        var scenario = ScenarioFile.Read(Path.Combine(Folder(), name + ".json"));

        var (report, failures, _) = KindVerdict.Play(scenario);

        ScenarioText.Write(report, output.WriteLine);
        report.Missed.Should().BeEmpty("{0}", ScenarioText.Explain(report));
        failures.Should().BeEmpty("{0}", ScenarioText.Explain(report));
        FaultsShouldHaveTakenEffect(scenario, report);
    }

    // Verify that the faults took effect. Otherwise the scenario would prove nothing.
    private static void FaultsShouldHaveTakenEffect(Scenario scenario, ScenarioReport report)
    {
        if (scenario.Steps.Any(step => step.Fault == DriverFault.LeaveFreeze))
        {
            report.Narration.Should().ContainSingle(line => line.EndsWith("the freeze has ended", StringComparison.Ordinal));
        }

        if (scenario.Steps.Any(step => step.Lie == WorkerLie.RunsForeignShards))
        {
            report.Tally.RefusedHeartbeats.Should().BePositive("heartbeats with unassigned shards are refused");
        }
    }

    private static string[] Figures(ScenarioReport report) =>
        [report.Duration.ToString(), .. report.Narration, $"{report.Tally.Added} {report.Tally.RefusedHeartbeats}"];
}
