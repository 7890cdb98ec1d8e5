using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// A gateway searches continuously while workers die, return and restart. Each search goes to one address from the
/// gateway's cached routes.
/// </summary>
[Trait("Subject", "Copies")]
public sealed class SearchTests
{
    // Extra time, because old routes may still be on their way to the gateway when the driver notices the dead worker.
    private static readonly TimeSpan InFlightAllowance = TimeSpan.FromMilliseconds(200);

    public static TheoryData<WorkerKind> WorkerKinds => [.. Enum.GetValues<WorkerKind>()];

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    [Trait("Category", "Long")]
    public void Play_OneOfThreeWorkersDies_NoCallFailsAfterDetectionAndRouteExpiry(WorkerKind kind)
    {
        var scenario = new Scenario
        {
            Workers = 3,
            Steps = [new() { At = TimeSpan.FromSeconds(20), Do = StepKind.Kill, Workers = "2" }],
            End = new ScenarioEndState { Within = TimeSpan.FromMinutes(12) },
        };
        TimeSpan? detectedAt = null;

        var report = VirtualScenario.Play(
            scenario.WithWorkerKind(kind), (at, state) => detectedAt ??= state.Shards.Count > 0 && state.Workers.Values.Any(worker => !worker.Healthy) ? at : null);

        report.IsPermanentFailure.Should().BeFalse("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        (detectedAt - report.ReadyAt).Should().BeLessThan(TimeSpan.FromSeconds(55));
        foreach (var calls in new[] { report.Requests, report.Searches, report.FanOutSearches })
        {
            calls.UnreachableCount.Should().BePositive("calls go to the dead worker at first");
            calls.LastFailureTime.Should().BeLessThanOrEqualTo(detectedAt!.Value + CachedRoutes.TimeToLive + InFlightAllowance);
            calls.GetCount(RequestOutcome.Served).Should().BeGreaterThan(600);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Play_WorkerReturnsWithIncompleteReplicas_ReceivesNoSearches(bool isWiped)
    {
        var scenario = new Scenario
        {
            Workers = 3,
            Collections = 0,
            FullSnapshots = false,
            ReportsDiskIds = true,
            Steps =
            [
                new() { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "shards_per_collection", Value = 2 },
                new() { At = TimeSpan.FromSeconds(1), Do = StepKind.Create, Collection = "busy" },
                new() { At = TimeSpan.FromMinutes(1), Do = isWiped ? StepKind.Wipe : StepKind.Restart, Workers = "2", For = TimeSpan.FromMinutes(8) },
            ],
            End = new ScenarioEndState { Quiet = TimeSpan.FromMinutes(5) },
        };
        var incompleteReplicaCount = 0;

        var report = VirtualScenario.Play(
            scenario, (_, state) => incompleteReplicaCount = state.Shards.Values.Sum(shard => shard.Replicas.Count(id => !state.IsCredible(shard, id))));

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        incompleteReplicaCount.Should().Be(2, "the worker is a live member of both shards again, but lacks the entries that were compacted out of the log while it was away");
        report.Searches.GetCount(RequestOutcome.Served).Should().BeGreaterThan(700);
        report.Searches.GetCount(RequestOutcome.Incomplete).Should().Be(0);
        report.FanOutSearches.GetCount(RequestOutcome.Incomplete).Should().Be(0);
    }

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    [Trait("Category", "Long")]
    public void Play_RollingRestart_NoSearchFails(WorkerKind kind)
    {
        foreach (var seed in Enumerable.Range(1, 6))
        {
            var scenario = ReadRollingRestartScenario().WithWorkerKind(kind) with { Seed = seed, Workers = 3 + (seed % 3) };

            // The operator waits 30 s for cached routes. That does not cover the gateway's cache of single vectors.
            scenario = scenario with { ResolveCache = TimeSpan.Zero, Steps = [scenario.Steps[0] with { For = TimeSpan.FromSeconds(seed % 2 == 0 ? 0 : 8 * seed) }] };

            var report = VirtualScenario.Play(scenario with { End = scenario.End with { Within = TimeSpan.FromMinutes(10), Quiet = CachedRoutes.TimeToLive } });

            report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
            report.EventLog.Count(line => line.EndsWith("restarts in maintenance", StringComparison.Ordinal)).Should().Be(scenario.Workers);
            report.Searches.GetCount(RequestOutcome.Served).Should().BeGreaterThan(100);
            (report.Searches.FailedCount, report.FanOutSearches.FailedCount).Should().Be((0, 0), "{0}", ScenarioReportFormatter.FormatDiagnostics(report));
            report.Requests.UnreachableCount.Should().Be(0, "writes and reads may fail during an election, but are never sent to a stopped worker");
        }
    }

    [Fact]
    public void Play_WorkerFallsSilentWithAHeartbeatEverySecond_SearchesFailOnlyForSeconds()
    {
        var scenario = ScenarioFile.Parse(
            """
            {
              "workers": 3, "route_cache": "1s", "request_rate": 5,
              "steps": [ { "at": "20s", "do": "restart", "workers": "2", "for": "20s" } ],
              "end": { "quiet": "10s", "moves": 0 },
            }
            """,
            "silent worker");

        var report = VirtualScenario.Play(scenario.WithHeartbeatEverySecond());

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        var silentSince = report.ReadyAt + scenario.Steps[0].At;
        (report.FanOutSearches.LastFailureTime - silentSince).Should().BeLessThan(TimeSpan.FromSeconds(5));
    }

    [Fact]
    public void Play_RestartWithoutMaintenance_SomeSearchesFail()
    {
        var scenario = ReadRollingRestartScenario();

        var report = VirtualScenario.Play(scenario with { Steps = [scenario.Steps[0] with { Do = StepKind.Restart, Workers = "1" }] });

        report.FanOutSearches.UnreachableCount.Should().BePositive("the gateway does not try a second address");
    }

    private static Scenario ReadRollingRestartScenario() => ScenarioFile.Read(Path.Combine(ScenarioTests.GetScenarioDirectory(), "restart-in-turn.json"));
}
