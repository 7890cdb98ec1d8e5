using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Workers open their shards slowly or are cut off from their groups while a gateway calls them.</summary>
[Trait("Subject", "Copies")]
public sealed class ParticipationTests
{
    private static readonly Scenario ShortCaches = new()
    {
        Workers = 3,
        RouteCache = TimeSpan.FromSeconds(1),
        ResolveCache = TimeSpan.Zero,
        End = new ScenarioEndState { Within = TimeSpan.FromMinutes(10), Quiet = TimeSpan.FromMinutes(2) },
    };

    private static readonly Scenario LowerFactorBesideIsolatedMembers = ShortCaches with
    {
        Workers = 5,
        Collections = 0,
        Idle = true,
        Steps =
        [
            new() { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "replication_factor", Value = 5 },
            new() { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "shards_per_collection", Value = 4 },
            new() { At = TimeSpan.FromSeconds(1), Do = StepKind.Create, Collection = "docs" },
            new() { At = TimeSpan.FromMinutes(1), Do = StepKind.Isolate, Workers = "1-2" },
            new() { At = TimeSpan.FromMinutes(2), Do = StepKind.SetFactor, Collection = "docs", Value = 3 },
        ],
    };

    [Theory]
    [InlineData(WorkerKind.Today)]
    [InlineData(WorkerKind.FullSnapshots)]
    [Trait("Category", "Long")]
    public void Play_RollingRestartOfWorkersThatOpenSlowly_WaitsForEachAndNoSearchFails(WorkerKind kind)
    {
        var scenario = ShortCaches.WithWorkerKind(kind) with
        {
            Idle = true,
            OpenTime = TimeSpan.FromSeconds(70),
            Steps = [new() { At = TimeSpan.FromSeconds(30), Do = StepKind.RestartInTurn, Workers = "all" }],
        };

        var report = VirtualScenario.Play(scenario);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.EventLog.Should().ContainMatch("*worker 2 may not stop yet");
        (report.Searches.FailedCount, report.FanOutSearches.FailedCount).Should().Be((0, 0));
        report.Requests.GetCount(RequestOutcome.NoLeader).Should().BeLessThan(10, "only three elections interrupt reads");
    }

    [Fact]
    public void Play_LowerFactorBesideIsolatedMembers_KeepsTheMembersThatTakePart()
    {
        // No scrub can read the isolated members.
        var steps = LowerFactorBesideIsolatedMembers.Steps
            .Select(step => step with { AcceptLoss = step.Do == StepKind.SetFactor });

        var report = VirtualScenario.Play(LowerFactorBesideIsolatedMembers with { Steps = [.. steps] });

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
    }
}
