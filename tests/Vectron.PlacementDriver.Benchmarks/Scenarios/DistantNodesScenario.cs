using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures three nodes with a round trip of 10 ms between them, simulated by proxies. A write should take one round
/// trip with pipelining, and one and a half without.
/// </summary>
internal sealed class DistantNodesScenario() : Scenario("distant-nodes", "heartbeats and lookups with a round trip of 10 ms between the nodes")
{
    private const double RoundTripMs = 10;
    private const double MaxRoundTrips = 1.5;

    private static readonly LoadShape PacedLoad = new(Connections: 8, Streams: 32, CallsPerSecond: 1_000, RecordsLatencies: true);
    private static readonly LoadShape UnthrottledLoad = new(Connections: 8, Streams: 64);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        run.ReportProgress("starting three nodes");
        await using var cluster = await FaultTestCluster.CreateAsync(asRoot: false);
        await ProcessCluster.EnrollWorkerViaAsync(cluster.Nodes[0].Process);
        await cluster.Nodes[0].Process.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var leaderAddress = (await cluster.GetLeaderAsync()).Process.Addresses.Grpc;
        var (undelayedMs, delayedMs, lookupMs, undelayedRate, delayedRate) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            SetDelay(cluster, TimeSpan.Zero);
            undelayedMs.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, PacedLoad)).P50Ms);
            undelayedRate.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, UnthrottledLoad)).CallsPerSecond);
            SetDelay(cluster, TimeSpan.FromMilliseconds(RoundTripMs / 2));
            delayedMs.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, PacedLoad)).P50Ms);
            lookupMs.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.LookupPayload, PacedLoad)).P50Ms);
            delayedRate.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, UnthrottledLoad)).CallsPerSecond);
            return FormattableString.Invariant($"heartbeats: {delayedMs[^1]:F1} ms and {delayedRate[^1]:F0}/s with the delay, {undelayedMs[^1]:F1} ms and {undelayedRate[^1]:F0}/s without");
        });
        if ((await cluster.GetLeaderAsync()).Process.Addresses.Grpc != leaderAddress)
        {
            run.AddNote("leadership moved during the run");
        }

        run.Record(new Figure("median heartbeat latency at 1,000 a second", delayedMs, "ms"));
        run.Record(new Figure("median heartbeat latency without the delay", undelayedMs, "ms"));
        run.Record(new Figure("round trips between nodes per heartbeat", [.. delayedMs.Zip(undelayedMs, (with, without) => (with - without) / RoundTripMs)]) { AtMost = MaxRoundTrips });
        run.Record(new Figure("median lookup latency at 1,000 a second", lookupMs, "ms"));
        run.Record(new Figure("heartbeats a second, 512 in flight", delayedRate) { Baseline = new("without the delay", undelayedRate) });
    }

    private static void SetDelay(FaultTestCluster cluster, TimeSpan oneWayDelay)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Proxy!.Delay = oneWayDelay;
        }
    }
}
