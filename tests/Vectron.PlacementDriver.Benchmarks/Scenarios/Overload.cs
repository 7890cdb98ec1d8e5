using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Offers heartbeats at up to three times the cluster's capacity, while a probe measures what a caller sees.</summary>
internal sealed class Overload() : Scenario("overload", "goodput and latency from a quarter of capacity to three times it")
{
    private const int MaxWarmUps = 20;
    private const int SteadyRounds = 2;
    private const double MinGrowthFactor = 1.05;

    // The JIT compiler may still optimize a method after half a minute of load.
    private const int MinWarmUps = 8;

    private static readonly double[] Shares = [0.25, 0.5, 0.75, 1, 1.5, 2, 2.5, 3];

    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        var leader = lab.Leader.Addresses.Grpc;
        var capacity = await FindCapacityAsync(run, leader);
        List<CurvePoint> goodput = [], p99 = [], readP99 = [];
        foreach (var share in Shares)
        {
            // With this many streams, the offered rate does not depend on how fast the node answers.
            var offered = new LoadShape(Connections: 64, Streams: 100, CallsPerSecond: capacity * share);
            await using var probe = Probe.Start(lab.Leader.Client, run.Cancellation);
            var result = await run.Generator.RunAsync(leader, Lab.Heartbeat, offered, mayRefuse: true);
            var probeReport = await probe.StopAsync();
            goodput.Add(new CurvePoint(capacity * share, result.GoodPerSecond));
            p99.Add(new CurvePoint(capacity * share, probeReport.HeartbeatP99Ms));
            readP99.Add(new CurvePoint(capacity * share, probeReport.LookupP99Ms));
            run.Say(FormattableString.Invariant(
                $"{share:F2} × capacity: {result.GoodPerSecond:F0}/s succeeded of {result.CallsPerSecond:F0}/s answered; {probeReport}"));
        }

        var recovery = await Probe.MeasureRecoveryAsync(lab.Leader.Client, run.Cancellation);
        await lab.CheckLeaderAsync(run);
        run.Keep(new Figure("heartbeats a second at three times the capacity", [goodput[^1].Y]) { Baseline = new("capacity", [capacity]), AtLeast = 0.7 });
        run.Keep(new Figure("recovery after the load ends", [recovery.TotalSeconds], "s") { AtMost = 5 });
        run.Keep(new Curve(
            "overload-goodput", "Successful heartbeats", "offered per second", "successful per second", false,
            [new CurveLine("goodput", goodput)]));
        run.Keep(new Curve(
            "overload-latency", "Latency", "offered heartbeats per second", "p99, ms", false,
            [new CurveLine("heartbeat, answered", p99), new CurveLine("GetWorker", readP99)]));
    }

    // A cold JIT-compiled node has a quarter of its final capacity, so measure until the rate stops growing.
    private static async Task<double> FindCapacityAsync(ScenarioRun run, string leader)
    {
        var (best, steady) = (0d, 0);
        for (var round = 1; round <= MaxWarmUps && (round <= MinWarmUps || steady < SteadyRounds); round++)
        {
            var rate = (await run.Generator.RunAsync(leader, Lab.Heartbeat, Unthrottled)).GoodPerSecond;
            run.Say(FormattableString.Invariant($"finding the capacity: {rate:F0}/s"));
            steady = rate < best * MinGrowthFactor ? steady + 1 : 0;
            best = Math.Max(best, rate);
        }

        return best;
    }
}
