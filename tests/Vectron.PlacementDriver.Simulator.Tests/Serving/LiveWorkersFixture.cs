using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Simulator.Tests.Serving;

/// <summary>
/// Starts a real server and simulated workers, and creates the collection "docs". The workers serve gRPC calls, and the
/// fixture has a client for each. Time advances only when a test advances it.
/// </summary>
internal sealed class LiveWorkersFixture : IAsyncDisposable
{
    private readonly Dictionary<LiveWorker, GrpcChannel> channels = [];
    private readonly RunningServer server;

    private LiveWorkersFixture(RunningServer server, FakeTimeProvider time)
    {
        (this.server, Time) = (server, time);
        Workers = new LiveWorkers([server.Grpc.Authority], time);
    }

    public FakeTimeProvider Time { get; }

    public LiveWorkers Workers { get; }

    public LiveCollection Collection { get; private set; } = null!;

    public ShardStatus[] Shards { get; private set; } = [];

    public static async Task<LiveWorkersFixture> StartAsync(WorkerKind kind = WorkerKind.Today, int workerCount = 3)
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var fixture = new LiveWorkersFixture(await RunningServer.StartAsync(new InMemoryReplicationHost(time), time), time);
        await fixture.Workers.AddAsync(workerCount, kind);
        fixture.Collection = await fixture.Workers.CreateCollectionAsync("docs");
        fixture.Shards = [.. (await fixture.server.Placement.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards];
        return fixture;
    }

    public static async Task<StatusCode> GetStatusCodeAsync(Task call)
    {
        try
        {
            await call;
            return StatusCode.OK;
        }
        catch (RpcException exception)
        {
            return exception.StatusCode;
        }
    }

    public ShardStatus GetShard(string vectorId) => Shards.Single(shard => new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd).Contains(KeyHash.Of(vectorId)));

    public async Task<Vector> GetVectorAsync(LiveWorker worker, string vectorId, ulong? epoch = null) => (await GetClient(worker).GetVectorAsync(
        new GetVectorRequest { ShardId = GetShard(vectorId).ShardId, ShardEpoch = epoch ?? GetShard(vectorId).ShardEpoch, Id = vectorId })).Vector;

    public async Task<string[]> SearchAsync(LiveWorker worker, ShardStatus shard, IEnumerable<float>? query = null, bool linearizable = false) =>
    [
        .. (await GetClient(worker).SearchAsync(new SearchRequest
        {
            ShardId = shard.ShardId,
            ShardEpoch = shard.ShardEpoch,
            Vector = { query ?? [1, 0, 0, 0] },
            K = 1000,
            Linearizable = linearizable,
        })).Ids,
    ];

    public async ValueTask DisposeAsync()
    {
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }

        await Workers.DisposeAsync();
        await server.DisposeAsync();
    }

    private WorkerService.WorkerServiceClient GetClient(LiveWorker worker) =>
        new(channels.TryGetValue(worker, out var channel) ? channel : channels[worker] = GrpcChannel.ForAddress($"http://{worker.Address}"));
}
