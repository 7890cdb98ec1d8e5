using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Sends heartbeats at up to three times the cluster's capacity, while a probe measures a caller's latency.</summary>
internal sealed class OverloadScenario() : Scenario("overload", "successful calls and latency at 25% to 300% of capacity")
{
    private const int MaxWarmUpRounds = 20;
    private const int RequiredSteadyRounds = 2;
    private const double MinGrowthFactor = 1.05;

    // The JIT compiler may still optimize a method after half a minute of load.
    private const int MinWarmUpRounds = 8;

    private static readonly double[] LoadFactors = [0.25, 0.5, 0.75, 1, 1.5, 2, 2.5, 3];

    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        var leaderAddress = fixture.Leader.Addresses.Grpc;
        var capacity = await FindCapacityAsync(run, leaderAddress);
        List<ChartPoint> goodput = [], heartbeatP99 = [], lookupP99 = [];
        foreach (var loadFactor in LoadFactors)
        {
            // With this many streams, the offered rate does not depend on how fast the node answers.
            var offered = new LoadShape(Connections: 64, Streams: 100, CallsPerSecond: capacity * loadFactor);
            await using var probe = LatencyProbe.Start(fixture.Leader.Client, run.Cancellation);
            var result = await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, offered, allowRefusals: true);
            var probeReport = await probe.StopAsync();
            goodput.Add(new ChartPoint(capacity * loadFactor, result.SuccessesPerSecond));
            heartbeatP99.Add(new ChartPoint(capacity * loadFactor, probeReport.HeartbeatP99Ms));
            lookupP99.Add(new ChartPoint(capacity * loadFactor, probeReport.LookupP99Ms));
            run.ReportProgress(FormattableString.Invariant(
                $"{loadFactor:F2} × capacity: {result.SuccessesPerSecond:F0}/s succeeded of {result.CallsPerSecond:F0}/s answered; {probeReport}"));
        }

        var recovery = await LatencyProbe.MeasureRecoveryAsync(fixture.Leader.Client, run.Cancellation);
        await fixture.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("heartbeats a second at three times the capacity", [goodput[^1].Y]) { Baseline = new("capacity", [capacity]), AtLeast = 0.7 });
        run.Record(new Figure("recovery after the load ends", [recovery.TotalSeconds], "s") { AtMost = 5 });
        run.Record(new Chart(
            "overload-goodput", "Successful heartbeats", "offered per second", "successful per second", false,
            [new ChartLine("goodput", goodput)]));
        run.Record(new Chart(
            "overload-latency", "Latency", "offered heartbeats per second", "p99, ms", false,
            [new ChartLine("heartbeat, answered", heartbeatP99), new ChartLine("GetWorker", lookupP99)]));
    }

    // Until the JIT compiler has optimized its code, a node has only a quarter of its final capacity. So keep measuring
    // until the rate stops growing.
    private static async Task<double> FindCapacityAsync(ScenarioRun run, string leaderAddress)
    {
        var (bestRate, steadyRounds) = (0d, 0);
        for (var round = 1; round <= MaxWarmUpRounds && (round <= MinWarmUpRounds || steadyRounds < RequiredSteadyRounds); round++)
        {
            var rate = (await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, Unthrottled)).SuccessesPerSecond;
            run.ReportProgress(FormattableString.Invariant($"finding the capacity: {rate:F0}/s"));
            steadyRounds = rate < bestRate * MinGrowthFactor ? steadyRounds + 1 : 0;
            bestRate = Math.Max(bestRate, rate);
        }

        return bestRate;
    }
}
