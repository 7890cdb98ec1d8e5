using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures lookups on the leader while heartbeats are written.</summary>
internal sealed class ReadUnderWritesScenario() : Scenario("read-under-writes", "GetWorker on the leader while 5,000 heartbeats/s are written")
{
    private static readonly LoadShape Reads = new(Connections: 32, Streams: 32);

    // Latency is measured below saturation. At saturation it would only reflect the number of calls in flight.
    private static readonly LoadShape PacedReads = new(Connections: 8, Streams: 8, CallsPerSecond: 5_000, RecordsLatencies: true);
    private static readonly LoadShape Writes = new(Connections: 8, Streams: 64, CallsPerSecond: 5_000);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await BenchmarkFixture.StartAsync();
        await using var emptyCallServer = await EmptyCallProcess.StartAsync();
        var leaderAddress = cluster.Leader.Addresses.Grpc;
        var (emptyCallRates, lookupRates, heartbeatRates, p99WithoutWrites, p99WithWrites) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            emptyCallRates.Add((await run.LoadGenerator.RunAsync(emptyCallServer.Address, BenchmarkFixture.LookupPayload, Reads)).CallsPerSecond);
            var (readResult, writeResult) = await ReadDuringWritesAsync(run, leaderAddress, Reads);
            lookupRates.Add(readResult.CallsPerSecond);
            heartbeatRates.Add(writeResult.CallsPerSecond);
            p99WithoutWrites.Add((await run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.LookupPayload, PacedReads)).P99Ms);
            (readResult, _) = await ReadDuringWritesAsync(run, leaderAddress, PacedReads);
            p99WithWrites.Add(readResult.P99Ms);
            return FormattableString.Invariant($"GetWorker {lookupRates[^1]:F0}/s alongside {heartbeatRates[^1]:F0} heartbeats/s, p99 {p99WithWrites[^1]:F1} ms ({p99WithoutWrites[^1]:F1} ms without writes)");
        });
        await cluster.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("lookups a second during writes", lookupRates) { Baseline = new("empty call", emptyCallRates), AtLeast = 0.6 });
        run.Record(new Figure("p99 at 5,000 lookups a second", p99WithWrites, "ms") { Baseline = new("without writes", p99WithoutWrites), AtMost = 3 });
        run.Record(new Figure("heartbeats a second during the lookups", heartbeatRates));
    }

    private static async Task<(LoadResult Reads, LoadResult Writes)> ReadDuringWritesAsync(ScenarioRun run, string leaderAddress, LoadShape shape)
    {
        var writing = run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.HeartbeatPayload, Writes);
        var reading = run.LoadGenerator.RunAsync(leaderAddress, BenchmarkFixture.LookupPayload, shape);
        return (await reading, await writing);
    }
}
