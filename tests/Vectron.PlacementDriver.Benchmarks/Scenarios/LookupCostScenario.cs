using Grpc.Core;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Compares the processor time of a lookup with that of an empty gRPC server, which is the least it could be.</summary>
internal sealed class LookupCostScenario() : Scenario("lookup-cost", "processor time per lookup and per refusal, compared with an empty server")
{
    private const double MicrosecondsPerSecond = 1e6;

    private static readonly LoadShape Shape = new(Connections: 4, Streams: 64);

    private static readonly GrpcPayload UnknownCollectionPayload = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.GetWorker), new GetWorkerRequest { Collection = "none", VectorId = "vec-1" }) with
    {
        ExpectedStatus = StatusCode.NotFound,
    };

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var single = await BenchmarkFixture.StartAsync(nodeCount: 1);
        await using var cluster = await BenchmarkFixture.StartAsync();
        await using var emptyServer = await EmptyCallProcess.StartAsync();
        var (empty, lookups, refusals, leaderLookups) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            empty.Add(await MeasureAsync(run, emptyServer.Address, emptyServer.ProcessId, BenchmarkFixture.LookupPayload));
            lookups.Add(await MeasureAsync(run, single.Leader.Addresses.Grpc, single.Leader.ProcessId, BenchmarkFixture.LookupPayload));
            refusals.Add(await MeasureAsync(run, single.Leader.Addresses.Grpc, single.Leader.ProcessId, UnknownCollectionPayload));
            leaderLookups.Add(await MeasureAsync(run, cluster.Leader.Addresses.Grpc, cluster.Leader.ProcessId, BenchmarkFixture.LookupPayload));
            return FormattableString.Invariant($"empty {empty[^1]:F1} µs, lookup {lookups[^1]:F1} µs, refusal {refusals[^1]:F1} µs, on a leader {leaderLookups[^1]:F1} µs");
        });
        await cluster.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure("processor time per lookup, single node", lookups, "µs") { Baseline = new("empty server", empty), AtMost = 1.3 });
        run.Record(new Figure("the same for an unknown collection", refusals, "µs") { Baseline = new("lookup", lookups), AtMost = 1.5 });
        run.Record(new Figure("processor time per lookup, leader of three", leaderLookups, "µs") { Baseline = new("empty server", empty) });
    }

    private static async Task<double> MeasureAsync(ScenarioRun run, string address, int processId, GrpcPayload payload)
    {
        // Without a warm-up, so that all of the processor time belongs to counted calls.
        var duration = Programs.AreNative ? run.Duration : run.WarmUp;
        var secondsBefore = ProcessUsage.GetProcessorSeconds(processId);
        var result = await new H2Load(TimeSpan.Zero, duration, run.Cancellation).RunAsync(address, payload, Shape);
        return (ProcessUsage.GetProcessorSeconds(processId) - secondsBefore) * MicrosecondsPerSecond / (result.CallsPerSecond * duration.TotalSeconds);
    }
}
