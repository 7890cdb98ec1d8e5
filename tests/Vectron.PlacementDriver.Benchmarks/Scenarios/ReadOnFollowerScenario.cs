using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Compares the rate of linearizable lookups on a follower with the rate of empty calls. An empty call goes to a server
/// that only returns a constant response.
/// </summary>
internal sealed class ReadOnFollowerScenario() : Scenario("read-follower", "GetWorker on a follower, compared with an empty call, 64 calls in flight")
{
    private static readonly LoadShape Shape = new(Connections: 8, Streams: 8);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await BenchmarkFixture.StartAsync();
        await using var emptyCallServer = await EmptyCallProcess.StartAsync();
        var (emptyCallRates, lookupRates) = (run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            emptyCallRates.Add((await run.LoadGenerator.RunAsync(emptyCallServer.Address, BenchmarkFixture.LookupPayload, Shape)).CallsPerSecond);
            lookupRates.Add((await run.LoadGenerator.RunAsync(cluster.Follower.Addresses.Grpc, BenchmarkFixture.LookupPayload, Shape)).CallsPerSecond);
            return FormattableString.Invariant($"GetWorker {lookupRates[^1]:F0}/s, empty call {emptyCallRates[^1]:F0}/s");
        });
        await cluster.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("lookups a second on a follower", lookupRates) { Baseline = new("empty call", emptyCallRates), AtLeast = 0.6 });
    }
}
