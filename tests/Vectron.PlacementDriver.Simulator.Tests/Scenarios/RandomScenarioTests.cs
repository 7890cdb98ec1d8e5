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
    /// The environment variable that sets the seed range of the long tests, as <c>first-last</c>.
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
        var (firstSeed, lastSeed) = GetSeedRange(defaultRange: "1-10");

        Play(firstSeed, lastSeed, kind);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_HeartbeatEverySecond_InvariantsHoldAndClusterRecovers()
    {
        var (firstSeed, lastSeed) = GetSeedRange(defaultRange: "1-2");

        Play(firstSeed, lastSeed, seed => RandomScenario.Of(seed).WithHeartbeatEverySecond());
    }

    private static void Play(int firstSeed, int lastSeed, WorkerKind kind) =>
        Play(firstSeed, lastSeed, seed => RandomScenario.Of(seed, kind));

    private static void Play(int firstSeed, int lastSeed, Func<int, Scenario> createScenario)
    {
        var failureMessages = new List<string>();
        for (var seed = firstSeed; seed <= lastSeed; seed++)
        {
            var (report, failures, state) = Play(createScenario(seed));
            if (failures.Length > 0)
            {
                var kind = report.Scenario.Kind;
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
        return verdict.IsWaitingForSpareWorker
            ? ScenarioVerdict.Play(scenario.WithSetting("reserve_spare_worker", 1))
            : verdict;
    }

    private static (int First, int Last) GetSeedRange(string defaultRange)
    {
        var bounds = (Environment.GetEnvironmentVariable(SeedsVariable) ?? defaultRange).Split('-');
        return (int.Parse(bounds[0], CultureInfo.InvariantCulture), int.Parse(bounds[^1], CultureInfo.InvariantCulture));
    }
}
