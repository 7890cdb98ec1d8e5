using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Stops a follower with SIGSTOP, so that its connections stay open but it never answers.</summary>
internal sealed class HungNodeScenario() : Scenario("hung-node", "commit latency while a follower hangs")
{
    private static readonly LoadShape Shape = new(Connections: 4, Streams: 4, RecordsLatencies: true);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        var leaderAddress = fixture.Leader.Addresses.Grpc;
        var (healthyP50, hungP50, hungP99) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            healthyP50.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, Shape)).P50Ms);
            fixture.Follower.SendSignal(Signals.Stop);
            try
            {
                var whileHung = await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, Shape);
                hungP50.Add(whileHung.P50Ms);
                hungP99.Add(whileHung.P99Ms);
            }
            finally
            {
                fixture.Follower.SendSignal(Signals.Continue);
            }

            await fixture.Follower.WaitUntilReadyAsync();
            return FormattableString.Invariant($"median {hungP50[^1]:F2} ms with a hung follower, {healthyP50[^1]:F2} ms without");
        });
        await fixture.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("median commit latency while a follower hangs", hungP50, "ms") { Baseline = new("healthy", healthyP50), AtMost = 1.5 });
        run.Record(new Figure("p99 commit latency while a follower hangs", hungP99, "ms"));
    }
}
