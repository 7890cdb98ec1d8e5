using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures lookups on the leader while nothing is written. The baseline is a gRPC call that does no work.
/// </summary>
internal sealed class ReadOnLeaderScenario() : Scenario("read-leader", "GetWorker on the leader, compared with an empty call")
{
    private static readonly LoadShape Shape = new(Connections: 32, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        await using var emptyCallServer = await EmptyCallProcess.StartAsync();
        var (emptyCallRates, lookupRates) = (run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            emptyCallRates.Add((await run.LoadGenerator.RunAsync(emptyCallServer.Address, BenchmarkFixture.LookupPayload, Shape)).CallsPerSecond);
            lookupRates.Add((await run.LoadGenerator.RunAsync(fixture.Leader.Addresses.Grpc, BenchmarkFixture.LookupPayload, Shape)).CallsPerSecond);
            return FormattableString.Invariant($"GetWorker {lookupRates[^1]:F0}/s, empty call {emptyCallRates[^1]:F0}/s");
        });
        await fixture.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("lookups a second on the leader", lookupRates) { Baseline = new("empty call", emptyCallRates), AtLeast = 0.8 });
    }
}
