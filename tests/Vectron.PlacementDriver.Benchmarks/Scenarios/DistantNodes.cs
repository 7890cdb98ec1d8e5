using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Cluster.Tests.Faults;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures three nodes with a round trip of 10 ms between them, simulated by proxies. A write should take one round
/// trip with pipelining, and one and a half without.
/// </summary>
internal sealed class DistantNodes() : Scenario("distant-nodes", "heartbeats and lookups with a round trip of 10 ms between the nodes")
{
    private const double RoundTripMs = 10;
    private const double MaxRoundTrips = 1.5;

    private static readonly LoadShape Paced = new(Connections: 8, Streams: 32, CallsPerSecond: 1_000, WithLatencies: true);
    private static readonly LoadShape Unthrottled = new(Connections: 8, Streams: 64);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        run.Say("starting three nodes");
        await using var ground = await FaultGround.CreateAsync(asRoot: false);
        await ProcessCluster.EnrollAsync(ground.Nodes[0].Process);
        await ground.Nodes[0].Process.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        var leader = (await ground.LeaderAsync()).Process.Addresses.Grpc;
        var (near, far, lookup, nearRate, farRate) = (run.Series(), run.Series(), run.Series(), run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            SetDelay(ground, TimeSpan.Zero);
            near.Add((await run.Generator.RunAsync(leader, Lab.Heartbeat, Paced)).P50Ms);
            nearRate.Add((await run.Generator.RunAsync(leader, Lab.Heartbeat, Unthrottled)).CallsPerSecond);
            SetDelay(ground, TimeSpan.FromMilliseconds(RoundTripMs / 2));
            far.Add((await run.Generator.RunAsync(leader, Lab.Heartbeat, Paced)).P50Ms);
            lookup.Add((await run.Generator.RunAsync(leader, Lab.GetWorker, Paced)).P50Ms);
            farRate.Add((await run.Generator.RunAsync(leader, Lab.Heartbeat, Unthrottled)).CallsPerSecond);
            return FormattableString.Invariant($"a heartbeat {far[^1]:F1} ms, {near[^1]:F1} ms without the delay; {farRate[^1]:F0}/s and {nearRate[^1]:F0}/s");
        });
        if ((await ground.LeaderAsync()).Process.Addresses.Grpc != leader)
        {
            run.Note("leadership moved during the run");
        }

        run.Keep(new Figure("median heartbeat at 1,000 a second", far, "ms"));
        run.Keep(new Figure("the same without the delay", near, "ms"));
        run.Keep(new Figure("round trips that the delay adds", [.. far.Zip(near, (with, without) => (with - without) / RoundTripMs)]) { AtMost = MaxRoundTrips });
        run.Keep(new Figure("median lookup at 1,000 a second", lookup, "ms"));
        run.Keep(new Figure("heartbeats a second, 512 in flight", farRate) { Baseline = new("without the delay", nearRate) });
    }

    private static void SetDelay(FaultGround ground, TimeSpan oneWay)
    {
        foreach (var node in ground.Nodes)
        {
            node.Proxy!.Delay = oneWay;
        }
    }
}
