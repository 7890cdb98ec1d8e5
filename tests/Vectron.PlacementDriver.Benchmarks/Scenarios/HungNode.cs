using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Stops a follower with SIGSTOP, so that its connections stay open but it never answers.</summary>
internal sealed class HungNode() : Scenario("hung-node", "commit latency while a follower hangs")
{
    private static readonly LoadShape Shape = new(Connections: 4, Streams: 4, WithLatencies: true);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        var leader = lab.Leader.Addresses.Grpc;
        var (healthy, hung, hungP99) = (run.Series(), run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            healthy.Add((await run.Generator.RunAsync(leader, Lab.Heartbeat, Shape)).P50Ms);
            lab.Follower.Signal(Signals.Stop);
            try
            {
                var whileHung = await run.Generator.RunAsync(leader, Lab.Heartbeat, Shape);
                hung.Add(whileHung.P50Ms);
                hungP99.Add(whileHung.P99Ms);
            }
            finally
            {
                lab.Follower.Signal(Signals.Continue);
            }

            await lab.Follower.WaitUntilReadyAsync();
            return FormattableString.Invariant($"median {hung[^1]:F2} ms, healthy {healthy[^1]:F2} ms");
        });
        await lab.CheckLeaderAsync(run);
        run.Keep(new Figure("median commit while a follower hangs", hung, "ms") { Baseline = new("healthy", healthy), AtMost = 1.5 });
        run.Keep(new Figure("p99 commit while a follower hangs", hungP99, "ms"));
    }
}
