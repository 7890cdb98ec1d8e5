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
    private static ImmutableArray<ShardAssignment> hostedShards = [];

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
                Report = CreateHeartbeat,
                Apply = ApplyAssignmentsAsync,
                Refused = reason => Console.WriteLine($"refused: {reason}"),
            });
        using var host = builder.Build();
        await host.RunAsync(cancellationToken);
    }

    private static HeartbeatRequest CreateHeartbeat()
    {
        // A real worker would query each shard's Raft group. This sample assumes that the first replica is the leader.
        var heartbeat = new HeartbeatRequest();
        heartbeat.RunningShards.AddRange(hostedShards.Select(shard => shard.ShardId));
        heartbeat.ShardLeaderInfo.AddRange(hostedShards.Select(shard => new ShardLeaderInfo
        {
            ShardId = shard.ShardId,
            LeaderId = shard.Replicas.FirstOrDefault(),
        }));
        return heartbeat;
    }

    private static Task ApplyAssignmentsAsync(ImmutableArray<ShardAssignment> assignments, CancellationToken cancellationToken)
    {
        hostedShards = assignments;
        var shardNames = assignments.Select(shard => $"shard {shard.ShardId} of {shard.Collection}");
        Console.WriteLine($"now hosting: {string.Join(", ", shardNames)}");
        return Task.CompletedTask;
    }
}
