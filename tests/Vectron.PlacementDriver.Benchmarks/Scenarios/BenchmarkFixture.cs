using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Real nodes with one worker and one collection of 16 shards.</summary>
internal sealed class BenchmarkFixture : IAsyncDisposable
{
    private BenchmarkFixture(ProcessCluster cluster, DriverProcess leader) => (Cluster, Leader) = (cluster, leader);

    /// <summary>A lookup by vector id.</summary>
    public static GrpcPayload LookupPayload { get; } = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.GetWorker), new GetWorkerRequest { Collection = "docs", VectorId = "vec-1" });

    /// <summary>A repeated registration, like the one that a worker sends after a restart.</summary>
    public static GrpcPayload RegistrationPayload { get; } = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.RegisterWorker),
        new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" });

    /// <summary>
    /// A heartbeat that reports none of the worker's shards as running. The leader writes every heartbeat of a worker
    /// with stopped shards to the log, so this payload measures writes.
    /// </summary>
    public static GrpcPayload HeartbeatPayload { get; } = GrpcPayload.ForPlacementService(
        nameof(PlacementService.PlacementServiceClient.Heartbeat), new HeartbeatRequest { WorkerId = "1" });

    /// <summary>The node that was the leader at the start.</summary>
    public DriverProcess Leader { get; }

    /// <summary>A node that was a follower at the start.</summary>
    public DriverProcess Follower => Cluster.Nodes.First(node => node != Leader);

    /// <summary>The cluster of driver processes.</summary>
    public ProcessCluster Cluster { get; }

    /// <summary>Starts the nodes, registers the worker and creates the collection.</summary>
    public static async Task<BenchmarkFixture> StartAsync(int nodeCount = 3)
    {
        var cluster = await ProcessCluster.StartAsync(nodeCount, "-unhealthy-after", "1h");
        try
        {
            // A new cluster starts at the first feature level, and raises it a moment later.
            _ = await Eventually.ResultAsync(
                () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()).ResponseAsync,
                status => status.FeatureLevel == status.NewestFeatureLevel);
            await cluster.EnrollWorkerAsync();
            await cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
            return new BenchmarkFixture(cluster, await cluster.GetLeaderAsync());
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reports that the worker runs and leads all its shards.</summary>
    /// <returns>The heartbeat that was sent. Repeating it does not change the state.</returns>
    public async Task<GrpcPayload> ReportLeadingAllShardsAsync()
    {
        var status = await Leader.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });
        var heartbeat = new HeartbeatRequest { WorkerId = "1" };
        foreach (var shard in status.Shards)
        {
            heartbeat.RunningShards.Add(shard.ShardId);
            heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = 1 });
        }

        await Leader.Client.HeartbeatAsync(heartbeat);
        return GrpcPayload.ForPlacementService(nameof(PlacementService.PlacementServiceClient.Heartbeat), heartbeat);
    }

    /// <summary>Adds a note to the results if the leader changed, because part of the load then went to a follower.</summary>
    public async Task WarnIfLeaderChangedAsync(ScenarioRun run)
    {
        if (await Cluster.GetLeaderAsync() != Leader)
        {
            run.AddNote("leadership moved during the run");
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
