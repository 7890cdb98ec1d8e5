using System.Text.Json;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>
/// Runs one node, with the collection <c>docs</c>. There are no worker processes. Instead, this
/// fixture registers fake workers and sends heartbeats for them. Scheduling is paused and the timeouts are long, so the
/// state changes only when a test changes it.
/// </summary>
internal sealed class HeartbeatFixture(ProcessCluster cluster) : IAsyncDisposable
{
    private static readonly string[] Flags = ["-unhealthy-after", "1h", "-shards-per-collection", "8"];

    private readonly HashSet<ulong> deadWorkerIds = [];

    public PlacementDriverClient Client { get; } = new(
        new PlacementDriverClientOptions { Addresses = [cluster.Nodes[0].Addresses.Grpc], CallTimeout = Eventually.Limit });

    /// <summary>The replicas that are omitted from heartbeats, as if their workers had stopped running them.</summary>
    public HashSet<(ulong Worker, ulong Shard)> StoppedReplicas { get; } = [];

    /// <summary>What the node has logged.</summary>
    public string Log => cluster.Nodes[0].Output;

    /// <summary>The node's gRPC address.</summary>
    public string GrpcAddress => cluster.Nodes[0].Addresses.Grpc;

    /// <summary>The node's HTTP address.</summary>
    public Uri HttpAddress => new($"http://{cluster.Nodes[0].Addresses.Http}");

    /// <summary>Starts the node, and registers one worker in each of the given zones.</summary>
    public static async Task<HeartbeatFixture> StartAsync(params string[] zones) =>
        await PopulateAsync(await ProcessCluster.StartLightweightAsync(1, Flags), zones);

    /// <summary>Like <see cref="StartAsync"/>, but the node has a process, and so metrics, of its own.</summary>
    public static async Task<HeartbeatFixture> StartProcessAsync(params string[] zones) =>
        await PopulateAsync(await ProcessCluster.StartAsync(1, Flags), zones);

    private static async Task<HeartbeatFixture> PopulateAsync(ProcessCluster cluster, string[] zones)
    {
        var fixture = new HeartbeatFixture(cluster);
        await Eventually.ResultAsync(() => fixture.Client.Admin.GetClusterStatusAsync(), status => status.Value.FeatureLevel == status.Value.NewestFeatureLevel);
        foreach (var kind in new[] { "repair", "drain", "rebalance", "leader-balance" })
        {
            await fixture.Client.Admin.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = kind });
        }

        foreach (var (index, zone) in zones.Index())
        {
            await fixture.Client.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = $"worker-{index + 1}:9190",
                RaftAddress = $"worker-{index + 1}:9191",
                Zone = zone,
                Capabilities = { "write", "full_snapshots" },
            });
        }

        await fixture.SendHeartbeatsAsync();
        await fixture.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await fixture.SendHeartbeatsAsync();
        return fixture;
    }

    public Task<CliRun> RunAsync(params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", cluster.Nodes[0].Addresses.Grpc, "--timeout", "1m"]);

    public async Task<JsonElement> RunJsonAsync(params string[] arguments) => JsonElement.Parse((await RunAsync([.. arguments, "-o", "json"])).Output);

    public Task<ClusterPicture> GetPictureAsync() => Client.GetPictureAsync(new WatchRequest());

    /// <summary>
    /// Sends a heartbeat from every live worker. The first replica of each shard is reported as the leader.
    /// </summary>
    public async Task SendHeartbeatsAsync()
    {
        var picture = await GetPictureAsync();
        foreach (var workerId in picture.Workers.Keys.Except(deadWorkerIds))
        {
            var runningShards = picture.Shards.Values.Where(shard => shard.Replicas.Contains(workerId) && !StoppedReplicas.Contains((workerId, shard.ShardId))).ToArray();
            await Client.HeartbeatAsync(new HeartbeatRequest
            {
                WorkerId = $"{workerId}",
                RunningShards = { runningShards.Select(shard => shard.ShardId) },
                ShardLeaderInfo = { runningShards.Select(shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] }) },
            });
        }
    }

    /// <summary>Stops sending a worker's heartbeats, and waits until the node marks the worker as down.</summary>
    public async Task KillWorkerAsync(ulong workerId)
    {
        deadWorkerIds.Add(workerId);
        await SetTimeoutsAsync(2_000);
        await Eventually.TrueAsync(
            async () =>
            {
                await SendHeartbeatsAsync();
                return (await GetPictureAsync()).Workers[workerId].State == "down";
            },
            () => $"worker {workerId} should be down");

        // On a slow machine the other workers may have timed out too. The final heartbeats make them healthy again.
        await SetTimeoutsAsync(3_600_000);
        await SendHeartbeatsAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await cluster.DisposeAsync();
    }

    private async Task SetTimeoutsAsync(long milliseconds) => await Client.Admin.UpdateSettingsAsync(
        new UpdateSettingsRequest { By = "test", Values = { ["unhealthy_after_ms"] = milliseconds, ["down_after_ms"] = milliseconds } });
}
