using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// A gateway searches continuously while workers die, return and restart. Each search goes to one address from the
/// gateway's cached routes.
/// </summary>
public sealed class SearchTests
{
    // Allows for routes that were still in flight to the gateway when the driver noticed the dead worker.
    private static readonly TimeSpan InFlightAllowance = TimeSpan.FromMilliseconds(200);

    public static TheoryData<WorkerKind> Kinds => [.. Enum.GetValues<WorkerKind>()];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Play_OneOfThreeWorkersDead_NoCallFailsOnceItIsNoticedAndRoutesHaveExpired(WorkerKind kind)
    {
        var scenario = new Scenario
        {
            Workers = 3,
            Steps = [new() { At = TimeSpan.FromSeconds(20), Do = StepKind.Kill, Workers = "1" }],
            End = new ScenarioEnd { Within = TimeSpan.FromMinutes(12) },
        };
        TimeSpan? noticedAt = null;

        var report = VirtualScenario.Play(
            scenario.With(kind), (at, state) => noticedAt ??= state.Shards.Count > 0 && state.Workers.Values.Any(worker => !worker.Healthy) ? at : null);

        report.Broke.Should().BeFalse("{0}", ScenarioText.Explain(report));
        (noticedAt - report.ReadyAt).Should().BeLessThan(TimeSpan.FromSeconds(55));
        foreach (var calls in new[] { report.Requests, report.Searches, report.FanOuts })
        {
            calls.Unreachable.Should().BePositive("calls go to the dead worker at first");
            calls.LastFailure.Should().BeLessThanOrEqualTo(noticedAt!.Value + CachedRoutes.Kept + InFlightAllowance);
            calls.Of(RequestOutcome.Served).Should().BeGreaterThan(600);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Play_TodaysWorkerReturnsIncomplete_GetsNoSearches(bool isWiped)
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
            End = new ScenarioEnd { Quiet = TimeSpan.FromMinutes(5) },
        };
        var incomplete = 0;

        var report = VirtualScenario.Play(
            scenario, (_, state) => incomplete = state.Shards.Values.Sum(shard => shard.Replicas.Count(id => !state.IsComplete(shard, id))));

        report.Missed.Should().BeEmpty("{0}", ScenarioText.Explain(report));
        incomplete.Should().Be(2, "the worker is a live member of both shards again, but lacks the compacted entries");
        report.Searches.Of(RequestOutcome.Served).Should().BeGreaterThan(700);
        report.Searches.Of(RequestOutcome.Incomplete).Should().Be(0);
        report.FanOuts.Of(RequestOutcome.Incomplete).Should().Be(0);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Play_AllWorkersRestartInTurn_NoSearchFails(WorkerKind kind)
    {
        foreach (var seed in Enumerable.Range(1, 6))
        {
            var scenario = RollingRestartScenario().With(kind) with { Seed = seed, Workers = 3 + (seed % 3) };
            scenario = scenario with { Steps = [scenario.Steps[0] with { For = TimeSpan.FromSeconds(seed % 2 == 0 ? 0 : 8 * seed) }] };

            var report = VirtualScenario.Play(scenario with { End = scenario.End with { Within = TimeSpan.FromMinutes(10), Quiet = CachedRoutes.Kept } });

            report.Missed.Should().BeEmpty("{0}", ScenarioText.Explain(report));
            report.Narration.Count(line => line.EndsWith("restarts in maintenance", StringComparison.Ordinal)).Should().Be(scenario.Workers);
            report.Searches.Of(RequestOutcome.Served).Should().BeGreaterThan(100);
            (report.Searches.Failed, report.FanOuts.Failed).Should().Be((0, 0), "{0}", ScenarioText.Explain(report));
            report.Requests.Unreachable.Should().Be(0, "writes and reads may hit an election, but never a stopped worker");
        }
    }

    [Fact]
    public void Play_RestartWithoutMaintenance_FailsSearches()
    {
        var scenario = RollingRestartScenario();

        var report = VirtualScenario.Play(scenario with { Steps = [scenario.Steps[0] with { Do = StepKind.Restart, Workers = "1" }] });

        report.FanOuts.Unreachable.Should().BePositive("the gateway does not try a second address");
    }

    private static Scenario RollingRestartScenario() => ScenarioFile.Read(Path.Combine(ScenarioTests.Folder(), "restart-in-turn.json"));
}
