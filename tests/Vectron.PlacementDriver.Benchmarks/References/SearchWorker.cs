using System.Collections.Immutable;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>
/// A simulated worker that has a process of its own, so that it can be killed. Like a real one, it keeps one connection
/// for its heartbeats. It answers every search with no vectors.
/// </summary>
internal sealed class SearchWorker : WorkerService.WorkerServiceBase
{
    /// <summary>Shorter than a real worker's 5 s, so that a restarted worker is soon back in the routes.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    /// <summary>Serves searches on a loopback port, and sends heartbeats to a node until the process ends.</summary>
    public static async Task RunAsync(int port, string nodeAddress)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        await using var app = builder.Build();
        app.MapGrpcService<SearchWorker>();
        await app.StartAsync();

        ImmutableArray<ShardAssignment> shards = [];
        await using var driver = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [nodeAddress] });
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest { GrpcAddress = $"127.0.0.1:{port}", RaftAddress = $"worker.simulated:{port}" },
            Report = () => new HeartbeatRequest
            {
                RunningShards = { shards.Select(shard => shard.ShardId) },
                ShardLeaderInfo = { shards.Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] }) },
            },
            Apply = (assignments, _) =>
            {
                shards = assignments;
                return Task.CompletedTask;
            },
        };
        await new PlacementWorker(driver, callbacks, HeartbeatInterval).RunAsync(app.Lifetime.ApplicationStopping);
    }

    /// <inheritdoc/>
    public override Task<SearchResponse> Search(SearchRequest request, ServerCallContext context) => Task.FromResult(new SearchResponse());
}
