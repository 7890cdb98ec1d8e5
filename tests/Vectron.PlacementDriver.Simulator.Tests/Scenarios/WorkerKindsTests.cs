using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays each scenario file with the other kinds of workers. <see cref="KindVerdict"/> defines what must hold.
/// </summary>
public sealed class WorkerKindsTests(ITestOutputHelper output)
{
    private static readonly (string, WorkerKind)[] Excluded =
    [
        // An unreported disk loss looks like a restart, so the driver cannot know that today's worker stays empty.
        ("worker-wiped-silently", WorkerKind.Today),

        // These workers cannot split shards, so the scenario does not apply.
        ("driver-restored-mid-split", WorkerKind.Today),
        ("driver-restored-mid-split", WorkerKind.Specification),

        // These combinations have a different outcome, so separate tests below check them.
        ("worker-absent-for-long", WorkerKind.FullSnapshots),
        ("zone-lost", WorkerKind.Specification),
    ];

    public static TheoryData<string, WorkerKind> Files
    {
        get
        {
            var files = new TheoryData<string, WorkerKind>();
            foreach (var name in Directory.GetFiles(ScenarioTests.Folder(), "*.json").Select(path => Path.GetFileNameWithoutExtension(path)!).Order(StringComparer.Ordinal))
            {
                foreach (var kind in Enum.GetValues<WorkerKind>().Where(kind => kind != Read(name).Kind && !Excluded.Contains((name, kind))))
                {
                    files.Add(name, kind);
                }
            }

            return files;
        }
    }

    [Theory]
    [InlineData("cluster-doubled", WorkerKind.Today)]
    [InlineData("drain-one", WorkerKind.Today)]
    [InlineData("three-workers-one-wiped", WorkerKind.Today)]
    [InlineData("worker-killed", WorkerKind.Today)]
    [InlineData("drain-one", WorkerKind.Specification)]
    [InlineData("worker-flapping", WorkerKind.Specification)]
    [InlineData("worker-killed", WorkerKind.Specification)]
    public void Play_CommonScenario_LosesNothingAndExplainsBlockedMoves(string name, WorkerKind kind) => Play(name, kind);

    [Theory]
    [MemberData(nameof(Files))]
    [Trait("Category", "Long")]
    public void Play_File_LosesNothingAndExplainsBlockedMoves(string name, WorkerKind kind) => Play(name, kind);

    /// <summary>
    /// The spread is not checked: a former member cannot rejoin a group, so the worker cannot regain its share.
    /// </summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Play_LongAbsenceWithFullSnapshots_ReplacesTheAbsentWorker()
    {
        var scenario = Read("worker-absent-for-long").With(WorkerKind.FullSnapshots);

        var (report, failures, _) = KindVerdict.Play(scenario with { End = scenario.End with { Spread = int.MaxValue } });

        failures.Should().BeEmpty("{0}", ScenarioText.Explain(report));
        report.Moves.Should().BeGreaterThanOrEqualTo(12, "the absent worker held 12 replicas");
    }

    /// <summary>These workers report no zones, so some shards have most of their replicas in the lost zone.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Play_ZoneOfBasicWorkersLost_RecoversWhenTheZoneReturns()
    {
        var scenario = Read("zone-lost").With(WorkerKind.Specification);
        var zoneReturns = scenario.Steps[0] with { At = TimeSpan.FromMinutes(20), Do = StepKind.Start };
        var whileDown = PlacementSnapshot.Empty;

        var report = VirtualScenario.Play(
            scenario with { Steps = scenario.Steps.Add(zoneReturns) }, (at, state) => whileDown = at < zoneReturns.At ? state : whileDown);

        report.Missed.Should().BeEmpty("{0}", ScenarioText.Explain(report));
        (report.Tally.Added, report.Tally.Removed).Should().Be((0, 0));
        MovePlan.Next(whileDown).Describe(whileDown).Should().ContainMatch("No move can start now.").And.ContainMatch("*cannot be verified*");
    }

    [Fact]
    public void Play_TodaysWorkersWithUncompactedLogs_DrainNormally()
    {
        var report = VirtualScenario.Play(Read("drain-one").With(WorkerKind.Today) with { Vectors = 20 });

        report.Missed.Should().BeEmpty("a log below 100 entries is replayed in full:\n{0}", ScenarioText.Explain(report));
    }

    [Fact]
    public void Play_AtTheFirstFeatureLevel_LosesCopies()
    {
        var report = VirtualScenario.Play(Read("cluster-doubled").With(WorkerKind.Today), featureLevel: FeatureLevels.First);

        report.Broke.Should().BeTrue("the first release does not guard against empty copies:\n{0}", ScenarioText.Explain(report));
        report.Problems.Should().Contain(text => text.Contains("complete replicas left instead of 3", StringComparison.Ordinal));
    }

    private static Scenario Read(string name) => ScenarioFile.Read(Path.Combine(ScenarioTests.Folder(), name + ".json"));

    private void Play(string name, WorkerKind kind)
    {
        var (report, failures, _) = KindVerdict.Play(Read(name).With(kind));

        output.WriteLine($"{name}: {(report.Missed.IsEmpty ? "met its end conditions" : string.Join("; ", report.Missed))}");
        failures.Should().BeEmpty("{0}\n{1}", string.Join("; ", failures), ScenarioText.Explain(report));
    }
}
