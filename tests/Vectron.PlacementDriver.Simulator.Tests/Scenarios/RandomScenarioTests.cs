using System.Globalization;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Whatever befalls a cluster: no counter, epoch or id goes back or is used twice, no worker deletes data that counts, no
/// group is founded twice, and in the end everything is whole again, or waits for a stated reason (<see cref="KindVerdict"/>).
/// A failing seed is printed with its scenario, which
/// can be put into a file and played.
/// </summary>
public sealed class RandomScenarioTests
{
    private const int Few = 2;

    /// <summary>Seeds of the long test as <c>first-last</c>; 1-20 by default.</summary>
    private const string SeedsVariable = "VECTRON_PD_SCENARIO_SEEDS";

    private const int ShownHistory = 200;

    public static TheoryData<WorkerKind> Kinds => [.. Enum.GetValues<WorkerKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Play_RandomFaults_InvariantsHoldAndEverythingHeals(WorkerKind kind) => Play(1, Few, kind);

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public void Play_ManyRandomFaults_InvariantsHoldAndEverythingHeals(WorkerKind kind)
    {
        var (first, last) = Seeds();

        Play(first, last, kind);
    }

    private static void Play(int first, int last, WorkerKind kind)
    {
        var failed = new List<string>();
        for (var seed = first; seed <= last; seed++)
        {
            var (report, failures, state) = Play(RandomScenario.Of(seed, kind));
            if (failures.Length > 0)
            {
                var history = string.Join('\n', state.History.Entries.TakeLast(ShownHistory).Select(entry => $"{entry.UnixMs} {entry.Text}"));
                failed.Add($"seed {seed}: {kind}: {string.Join("; ", failures)}\n{ScenarioText.Explain(report)}\nThe driver's history:\n{history}");
            }
        }

        failed.Should().BeEmpty("{0}", string.Join('\n', failed));
    }

    // Balancing may use a shard's last spare worker, and then a later repair has to wait for a new one. The driver must
    // report that wait, and the same faults must heal if it keeps the reserve.
    private static KindVerdict Play(Scenario scenario)
    {
        var verdict = KindVerdict.Play(scenario);
        var reserve = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "reserve_spare_worker", Value = 1 };
        return verdict.WaitsForASpareWorker ? KindVerdict.Play(scenario with { Steps = scenario.Steps.Insert(0, reserve) }) : verdict;
    }

    private static (int First, int Last) Seeds()
    {
        var ends = (Environment.GetEnvironmentVariable(SeedsVariable) ?? "1-20").Split('-');
        return (int.Parse(ends[0], CultureInfo.InvariantCulture), int.Parse(ends[^1], CultureInfo.InvariantCulture));
    }
}
