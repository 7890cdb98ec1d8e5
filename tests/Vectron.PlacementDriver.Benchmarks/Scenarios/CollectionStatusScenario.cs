using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the call that gateways route by, for 16 shards with three replicas each.</summary>
internal sealed class CollectionStatusScenario() : Scenario("collection-status", "GetCollectionStatus on the leader, compared with GetWorker")
{
    private const string Collection = "replicated";
    private const int WorkerCount = 3;

    private static readonly LoadShape Shape = new(Connections: 32, Streams: 32);

    private static readonly GrpcPayload StatusPayload = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.GetCollectionStatus), new GetCollectionStatusRequest { Name = Collection });

    private static readonly GrpcPayload LookupPayload = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.GetWorker), new GetWorkerRequest { Collection = Collection, VectorId = "vec-1" });

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var fixture = await BenchmarkFixture.StartAsync();
        await CreateCollectionAsync(fixture.Leader.Client);
        var (lookupRates, statusRates) = (run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            lookupRates.Add((await run.LoadGenerator.RunAsync(fixture.Leader.Addresses.Grpc, LookupPayload, Shape)).SuccessesPerSecond);
            statusRates.Add((await run.LoadGenerator.RunAsync(fixture.Leader.Addresses.Grpc, StatusPayload, Shape)).SuccessesPerSecond);
            return FormattableString.Invariant($"GetCollectionStatus {statusRates[^1]:F0}/s, GetWorker {lookupRates[^1]:F0}/s");
        });
        await fixture.WarnIfLeaderChangedAsync(run);
        run.Record(new Figure($"routes of 16 shards a second, {Shape}", statusRates) { Baseline = new("lookups", lookupRates), AtLeast = 0.8 });
    }

    private static async Task CreateCollectionAsync(PlacementService.PlacementServiceClient client)
    {
        // The fixture has registered the first worker.
        for (var id = 2; id <= WorkerCount; id++)
        {
            await client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"127.0.0.1:620{id}", RaftAddress = $"127.0.0.1:720{id}" });
            await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{id}" });
        }

        await client.CreateCollectionAsync(new CreateCollectionRequest { Name = Collection, Dimension = 4 });
        var shards = (await client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = Collection })).Shards;
        for (var id = 1; id <= WorkerCount; id++)
        {
            await client.HeartbeatAsync(new HeartbeatRequest
            {
                WorkerId = $"{id}",
                RunningShards = { shards.Select(shard => (ulong)shard.ShardId) },
                ShardLeaderInfo = { shards.Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] }) },
            });
        }
    }
}
