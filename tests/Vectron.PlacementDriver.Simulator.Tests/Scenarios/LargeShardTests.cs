using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Restarts and drains the workers of one shard that is slow to open and to copy. A gateway with the recommended caches
/// writes and searches ten times a second.
/// </summary>
[Trait("Subject", "Copies")]
public sealed class LargeShardTests(ITestOutputHelper output)
{
    private const int ShortLog = 50;
    private const int LongLog = 10_000;

    private static readonly ScenarioStep RollingRestart = new()
    {
        At = TimeSpan.FromMinutes(1),
        Do = StepKind.RestartInTurn,
        Workers = "all",
        For = TimeSpan.FromSeconds(5),
        Wait = true,
    };

    // With the short log, a replica may catch up only in a pause. There is one for each worker.
    private static readonly ScenarioStep WritePauses = new()
    {
        At = TimeSpan.FromMinutes(6),
        Do = StepKind.PauseWrites,
        For = TimeSpan.FromMinutes(2),
        Every = TimeSpan.FromMinutes(7),
        Times = 3,
    };

    public static TheoryData<int> InstallSeconds => [5, 20, 60];

    [Theory]
    [MemberData(nameof(InstallSeconds))]
    [Trait("Category", "Long")]
    public void RollingRestart_LongLog_EndsUnderWritesAndNoSearchMisses(int installSeconds)
    {
        var report = VirtualScenario.Play(CreateScenario(LongLog, installSeconds, RollingRestart));

        AssertNoSearchFailed(report);
    }

    [Theory]
    [MemberData(nameof(InstallSeconds))]
    [Trait("Category", "Long")]
    public void RollingRestart_ShortLog_NoSearchMisses(int installSeconds)
    {
        var scenario = CreateScenario(ShortLog, installSeconds, RollingRestart, WritePauses);

        var report = VirtualScenario.Play(scenario);

        AssertNoSearchFailed(report);
    }

    [Theory]
    [InlineData(LongLog, 5, true)]
    [InlineData(LongLog, 20, true)]
    [InlineData(LongLog, 60, true)]
    [InlineData(ShortLog, 5, true)]
    [InlineData(ShortLog, 60, false)]
    [Trait("Category", "Long")]
    public void Drain_UnderWrites_EndsIfTheLogOutlastsAnInstall(int logLength, int installSeconds, bool endsUnderWrites)
    {
        // By then even the long log has been compacted, so the new replica needs a snapshot.
        var drain = new ScenarioStep { At = TimeSpan.FromMinutes(18), Do = StepKind.Drain, Workers = "1" };
        var pause = new ScenarioStep { At = TimeSpan.FromMinutes(28), Do = StepKind.PauseWrites };
        var scenario = CreateScenario(logLength, installSeconds, drain, pause) with { Workers = 4 };
        var lastMovingAt = TimeSpan.Zero;

        var report = VirtualScenario.Play(scenario, (at, state) =>
        {
            if (state.Shards.Values.Any(shard => shard.Move is not null))
            {
                lastMovingAt = at;
            }
        });

        AssertNoSearchFailed(report);
        report.Moves.Should().Be(1);
        var endedAt = lastMovingAt - report.ReadyAt;
        endedAt.Should().BeGreaterThan(drain.At + scenario.InstallTime);
        (endedAt < pause.At).Should().Be(endsUnderWrites);
    }

    private static Scenario CreateScenario(int logLength, int installSeconds, params ScenarioStep[] steps)
    {
        var scenario = new Scenario
        {
            About = "One large shard.",
            Workers = 3,
            Collections = 0,
            OpenTime = TimeSpan.FromSeconds(45),
            InstallTime = TimeSpan.FromSeconds(installSeconds),
            LogLength = logLength,
            RequestRate = 10,
            RouteCache = TimeSpan.FromSeconds(1),
            ResolveCache = TimeSpan.FromSeconds(1),
            Steps = [new() { At = TimeSpan.FromSeconds(1), Do = StepKind.Create, Collection = "large" }, .. steps],
            End = new ScenarioEndState { Within = TimeSpan.FromMinutes(10), Quiet = TimeSpan.FromSeconds(30) },
        };
        return scenario.WithSetting("shards_per_collection", 1);
    }

    private void AssertNoSearchFailed(ScenarioReport report)
    {
        ScenarioReportFormatter.WriteSummary(report, output.WriteLine);
        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.Searches.GetCount(RequestOutcome.Served).Should().BeGreaterThan(3000);
        report.Searches.FailedCount.Should().Be(0);
        report.FanOutSearches.FailedCount.Should().Be(0);
    }
}
