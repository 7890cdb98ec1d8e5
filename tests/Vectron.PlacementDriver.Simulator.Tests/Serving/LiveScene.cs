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
/// A real server with live workers and the collection "docs", plus gRPC clients for the workers. Time is frozen.
/// </summary>
internal sealed class LiveScene : IAsyncDisposable
{
    private readonly Dictionary<LiveWorker, GrpcChannel> channels = [];
    private readonly RunningServer server;

    private LiveScene(RunningServer server, FakeTimeProvider time)
    {
        (this.server, Time) = (server, time);
        Workers = new LiveWorkers([server.Grpc.Authority], time);
    }

    public FakeTimeProvider Time { get; }

    public LiveWorkers Workers { get; }

    public LiveCollection Docs { get; private set; } = null!;

    public ShardStatus[] Shards { get; private set; } = [];

    public static async Task<LiveScene> StartAsync(WorkerKind kind = WorkerKind.Today, int workers = 3)
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var scene = new LiveScene(await RunningServer.StartAsync(new InMemoryReplicationHost(time), time), time);
        await scene.Workers.AddAsync(workers, kind);
        scene.Docs = await scene.Workers.CreateCollectionAsync("docs");
        scene.Shards = [.. (await scene.server.Placement.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" })).Shards];
        return scene;
    }

    public static async Task<StatusCode> StatusOf(Task call)
    {
        try
        {
            await call;
            return StatusCode.OK;
        }
        catch (RpcException failure)
        {
            return failure.StatusCode;
        }
    }

    public ShardStatus ShardOf(string id) => Shards.Single(shard => new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd).Contains(KeyHash.Of(id)));

    public async Task<Vector> GetAsync(LiveWorker worker, string id, ulong? epoch = null) => (await ClientOf(worker).GetVectorAsync(
        new GetVectorRequest { ShardId = ShardOf(id).ShardId, ShardEpoch = epoch ?? ShardOf(id).ShardEpoch, Id = id })).Vector;

    public async Task<string[]> SearchAsync(LiveWorker worker, ShardStatus shard, IEnumerable<float>? query = null, bool linearizable = false) =>
    [
        .. (await ClientOf(worker).SearchAsync(new SearchRequest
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

    private WorkerService.WorkerServiceClient ClientOf(LiveWorker worker) =>
        new(channels.TryGetValue(worker, out var channel) ? channel : channels[worker] = GrpcChannel.ForAddress($"http://{worker.Address}"));
}
