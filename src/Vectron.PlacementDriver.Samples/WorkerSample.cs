using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Samples;

/// <summary>A worker that only pretends to host shards: it registers, sends heartbeats and prints its assignments.</summary>
internal static class WorkerSample
{
    private static ImmutableArray<ShardAssignment> hosted = [];

    public static async Task RunAsync(string[] addresses, CancellationToken cancellationToken)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services
            .AddPlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] })
            .AddPlacementWorker(_ => new WorkerCallbacks
            {
                Describe = () => new RegisterWorkerRequest
                {
                    GrpcAddress = "localhost:9190",
                    RaftAddress = "localhost:9191",
                    Capabilities = { "write" },
                },
                Report = Report,
                Apply = ApplyAsync,
                Refused = reason => Console.WriteLine($"refused: {reason}"),
            });
        using var host = builder.Build();
        await host.RunAsync(cancellationToken);
    }

    private static HeartbeatRequest Report()
    {
        // A real worker asks its shard groups; this one assumes that the first replica leads.
        var heartbeat = new HeartbeatRequest();
        heartbeat.RunningShards.AddRange(hosted.Select(shard => shard.ShardId));
        heartbeat.ShardLeaderInfo.AddRange(hosted.Select(shard => new ShardLeaderInfo
        {
            ShardId = shard.ShardId,
            LeaderId = shard.Replicas.FirstOrDefault(),
        }));
        return heartbeat;
    }

    private static Task ApplyAsync(ImmutableArray<ShardAssignment> assignments, CancellationToken cancellationToken)
    {
        hosted = assignments;
        Console.WriteLine($"hosts {string.Join(", ", assignments.Select(shard => $"shard {shard.ShardId} of {shard.Collection}"))}");
        return Task.CompletedTask;
    }
}
