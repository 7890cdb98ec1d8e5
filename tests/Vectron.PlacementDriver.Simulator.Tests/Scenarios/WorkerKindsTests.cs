using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays each scenario file with every <see cref="WorkerKind"/> other than the file's own.
/// <see cref="ScenarioVerdict"/> decides whether a run passes.
/// </summary>
/// <remarks>
/// <see cref="WorkerKind.Today"/> is the current Vectron worker, whose snapshots carry no vectors.
/// <see cref="WorkerKind.Specification"/> is a basic worker.
/// </remarks>
public sealed class WorkerKindsTests(ITestOutputHelper output)
{
    private static readonly (string, WorkerKind)[] ExcludedCombinations =
    [
        // An unreported disk loss looks like a restart, so the driver cannot know that the replicas stay empty.
        ("worker-wiped-silently", WorkerKind.Today),

        // These kinds of workers cannot split shards, so the scenario does not apply.
        ("driver-restored-mid-split", WorkerKind.Today),
        ("driver-restored-mid-split", WorkerKind.Specification),

        // Only workers that announce full_snapshots can be repaired.
        ("copies-damaged", WorkerKind.Today),
        ("copies-damaged", WorkerKind.Specification),
        ("copies-damaged-without-spare", WorkerKind.Today),
        ("copies-damaged-without-spare", WorkerKind.Specification),

        // Basic workers cannot get five replicas first, so two deaths cost some shards their majority.
        ("factor-lowered-while-silent", WorkerKind.Specification),

        // These combinations have a different outcome, so separate tests below check them.
        ("worker-absent-for-long", WorkerKind.FullSnapshots),
        ("worker-absent-for-long", WorkerKind.ForgetsIndex),
        ("zone-lost", WorkerKind.Specification),
    ];

    public static TheoryData<string, WorkerKind> ScenarioCombinations
    {
        get
        {
            var combinations = new TheoryData<string, WorkerKind>();
            foreach (var name in Directory.GetFiles(ScenarioTests.GetScenarioDirectory(), "*.json").Select(path => Path.GetFileNameWithoutExtension(path)!).Order(StringComparer.Ordinal))
            {
                foreach (var kind in Enum.GetValues<WorkerKind>().Where(kind => kind != ReadScenario(name).Kind && !ExcludedCombinations.Contains((name, kind))))
                {
                    combinations.Add(name, kind);
                }
            }

            return combinations;
        }
    }

    [Theory]
    [InlineData("drain-one", WorkerKind.Today)]
    [InlineData("three-workers-one-wiped", WorkerKind.Today)]
    [InlineData("drain-one", WorkerKind.Specification)]
    [Trait("Category", "Long")]
    public void Play_CommonScenario_LosesNoDataAndExplainsBlockedMoves(string name, WorkerKind kind) => Play(name, kind);

    [Theory]
    [MemberData(nameof(ScenarioCombinations))]
    [Trait("Category", "Long")]
    public void Play_EachScenarioFile_LosesNoDataAndExplainsBlockedMoves(string name, WorkerKind kind) => Play(name, kind);

    /// <summary>
    /// This test does not require the replicas to be spread evenly. A former member cannot rejoin a group, so the
    /// absent worker cannot get its share of replicas back when it returns.
    /// </summary>
    [Theory]
    [InlineData(WorkerKind.FullSnapshots)]
    [InlineData(WorkerKind.ForgetsIndex)]
    [Trait("Category", "Long")]
    public void Play_LongAbsenceWithFullSnapshots_ReplacesTheAbsentWorker(WorkerKind kind)
    {
        var scenario = ReadScenario("worker-absent-for-long").WithWorkerKind(kind);

        var (report, failures, _) = ScenarioVerdict.Play(scenario with { End = scenario.End with { Spread = int.MaxValue } });

        failures.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.Moves.Should().BeGreaterThanOrEqualTo(12, "the absent worker held 12 replicas");
    }

    /// <summary>Basic workers report no zones, so some shards have most of their replicas in the lost zone.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Play_ZoneOfBasicWorkersLost_RecoversWhenTheZoneReturns()
    {
        var scenario = ReadScenario("zone-lost").WithWorkerKind(WorkerKind.Specification);
        var zoneRestartStep = scenario.Steps[0] with { At = TimeSpan.FromMinutes(20), Do = StepKind.Start };
        var stateDuringOutage = PlacementSnapshot.Empty;

        var report = VirtualScenario.Play(
            scenario with { Steps = scenario.Steps.Add(zoneRestartStep) }, (at, state) => stateDuringOutage = at < zoneRestartStep.At ? state : stateDuringOutage);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        (report.Tally.AddedMembers, report.Tally.RemovedMembers).Should().Be((0, 0));

        // Basic workers do not report a shard's members, so the driver cannot verify membership changes.
        MovePlan.CreateForNextMoves(stateDuringOutage).Describe(stateDuringOutage).Should().ContainMatch("No move can start now.").And.ContainMatch("*cannot be verified*");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_DrainOfUnwrittenShardsWithoutFullSnapshots_Succeeds()
    {
        var report = VirtualScenario.Play(ReadScenario("drain-one").WithWorkerKind(WorkerKind.Today) with { Vectors = 0, Idle = true });

        report.MissedGoals.Should().BeEmpty("a replica that joins an unwritten shard is proven:\n{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }

    private static Scenario ReadScenario(string name) => ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), name + ".json"));

    private void Play(string name, WorkerKind kind)
    {
        var (report, failures, _) = ScenarioVerdict.Play(ReadScenario(name).WithWorkerKind(kind));

        output.WriteLine($"{name}: {(report.MissedGoals.IsEmpty ? "met its end conditions" : string.Join("; ", report.MissedGoals))}");
        failures.Should().BeEmpty("{0}\n{1}", string.Join("; ", failures), ScenarioReportFormatter.FormatDiagnostics(report));
    }
}
