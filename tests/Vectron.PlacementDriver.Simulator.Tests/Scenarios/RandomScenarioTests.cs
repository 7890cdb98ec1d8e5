using System.Globalization;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays random faults and checks these invariants: no counter or epoch decreases, no id is reused, no worker deletes
/// needed data, and no group is bootstrapped twice. In the end the cluster must recover, or the driver must say why it
/// cannot (<see cref="ScenarioVerdict"/>). A failing seed is printed with its scenario, which can be saved to a file and
/// replayed.
/// </summary>
public sealed class RandomScenarioTests
{
    private const int QuickTestSeedCount = 1;

    /// <summary>
    /// The environment variable that sets the seed range of the long test, as <c>first-last</c>. The default is 1-10.
    /// </summary>
    private const string SeedsVariable = "VECTRON_PD_SCENARIO_SEEDS";

    private const int MaxHistoryEntries = 200;

    public static TheoryData<WorkerKind> WorkerKinds => [.. Enum.GetValues<WorkerKind>()];

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    public void Play_RandomFaults_InvariantsHoldAndClusterRecovers(WorkerKind kind) => Play(1, QuickTestSeedCount, kind);

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    [Trait("Category", "Long")]
    public void Play_ManyRandomFaults_InvariantsHoldAndClusterRecovers(WorkerKind kind)
    {
        var (firstSeed, lastSeed) = GetSeedRange();

        Play(firstSeed, lastSeed, kind);
    }

    private static void Play(int firstSeed, int lastSeed, WorkerKind kind)
    {
        var failureMessages = new List<string>();
        for (var seed = firstSeed; seed <= lastSeed; seed++)
        {
            var (report, failures, state) = Play(RandomScenario.Of(seed, kind));
            if (failures.Length > 0)
            {
                var history = string.Join('\n', state.History.Entries.TakeLast(MaxHistoryEntries).Select(entry => $"{entry.UnixMs} {entry.Text}"));
                failureMessages.Add($"seed {seed}: {kind}: {string.Join("; ", failures)}\n{ScenarioReportFormatter.FormatDiagnostics(report)}\nThe driver's history:\n{history}");
            }
        }

        failureMessages.Should().BeEmpty("{0}", string.Join('\n', failureMessages));
    }

    // Balancing may use up a shard's last spare worker, which blocks a later repair. Such a run passes if the driver
    // reports the blocked repair, and if the same scenario recovers with reserve_spare_worker=1.
    private static ScenarioVerdict Play(Scenario scenario)
    {
        var verdict = ScenarioVerdict.Play(scenario);
        var reserveSpareStep = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "reserve_spare_worker", Value = 1 };
        return verdict.IsWaitingForSpareWorker ? ScenarioVerdict.Play(scenario with { Steps = scenario.Steps.Insert(0, reserveSpareStep) }) : verdict;
    }

    private static (int First, int Last) GetSeedRange()
    {
        var bounds = (Environment.GetEnvironmentVariable(SeedsVariable) ?? "1-10").Split('-');
        return (int.Parse(bounds[0], CultureInfo.InvariantCulture), int.Parse(bounds[^1], CultureInfo.InvariantCulture));
    }
}
