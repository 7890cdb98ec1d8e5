using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>
/// A cluster of three nodes, with four workers and the collection <c>docs</c>, whose shards all have leaders. The
/// workers send heartbeats only when a test asks for them, and stay healthy for an hour without one.
/// </summary>
public sealed class ClusterFixture : IAsyncLifetime
{
    private const int WorkerCount = 4;

    private ProcessCluster cluster = null!;

    internal IReadOnlyList<DriverProcess> Nodes => cluster.Nodes;

    /// <summary>Creates a node that can join the cluster, without starting it.</summary>
    internal DriverProcess CreateJoiningNode(ulong nodeId) => cluster.CreateJoiningNode(nodeId, [.. Nodes.Take(2)]);

    /// <summary>The addresses of all nodes, for --address.</summary>
    public string Addresses => string.Join(',', Nodes.Select(node => node.Addresses.Grpc));

    /// <summary>The HTTP ports of all nodes, for --http-port.</summary>
    public string HttpPorts => string.Join(',', Nodes.Select(node => node.Addresses.Http.Split(':')[1]));

    public async Task InitializeAsync()
    {
        // With short election timeouts, a busy machine causes elections and "disk-slow" findings during the tests.
        cluster = await ProcessCluster.StartLightweightAsync(
            3, "-unhealthy-after", "1h", "-shards-per-collection", "4", "-first-shard-id", "1",
            "-election-timeout-min", "30s", "-election-timeout-max", "40s");
        for (var i = 1; i <= WorkerCount; i++)
        {
            await Nodes[0].Client.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = $"worker-{i}:9190",
                RaftAddress = $"worker-{i}:9191",
                Capabilities = { "write" },
                Zone = $"zone-{i % 2}",
                CpuCores = 8,
                MemoryBytes = 64L << 30,
                DiskBytes = 1L << 40,
            });
            await Nodes[0].Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{i}" });
        }

        await Nodes[0].Client.CreateCollectionAsync(
            new CreateCollectionRequest { Name = "docs", Dimension = 128, Distance = "cosine" });
        await ReportLeadersAsync("docs");
    }

    public async Task DisposeAsync() => await cluster.DisposeAsync();

    /// <summary>Runs the CLI against all nodes.</summary>
    internal Task<CliRun> RunAsync(params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", Addresses]);

    /// <summary>
    /// Waits until every member follows the same leader. The command that transfers leadership does not wait for this.
    /// </summary>
    internal Task WaitUntilAllMembersServeAsync() => Eventually.ResultAsync(
        () => Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()).ResponseAsync,
        status => status.Nodes.Where(node => node.Member).All(node => node is { Problem: "", WaitingFor: "" })
            && status.Nodes.Where(node => node.Member).DistinctBy(node => node.Term).Count() == 1);

    /// <summary>Sends a heartbeat from each worker to acknowledge the retirement of deleted shards.</summary>
    internal async Task AcknowledgeDeletedShardsAsync()
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [Nodes[0].Addresses.Grpc] });
        var picture = await client.GetPictureAsync(new WatchRequest());
        for (var workerId = 1UL; workerId <= WorkerCount; workerId++)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{workerId}" };
            foreach (var shard in picture.Shards.Values.Where(shard => shard.Replicas.Contains(workerId)))
            {
                heartbeat.RunningShards.Add(shard.ShardId);
                heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.LeaderId });
                heartbeat.ShardProgress.Add(new ShardProgressInfo { ShardId = shard.ShardId, ShardEpoch = shard.Retiring ? shard.Epoch : 0 });
            }

            await client.HeartbeatAsync(heartbeat);
        }
    }

    /// <summary>
    /// Sends a heartbeat from each worker to report the first replica of each shard as the shard's leader.
    /// </summary>
    internal async Task ReportLeadersAsync(string collection)
    {
        var status = await Nodes[0].Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = collection });
        for (var workerId = 1UL; workerId <= WorkerCount; workerId++)
        {
            var hostedShards = status.Shards.Where(shard => shard.Replicas.Contains(workerId)).ToArray();
            var heartbeat = new HeartbeatRequest { WorkerId = $"{workerId}" };
            heartbeat.RunningShards.AddRange(hostedShards.Select(shard => (ulong)shard.ShardId));
            heartbeat.ShardLeaderInfo.AddRange(hostedShards.Select(
                shard => new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] }));
            await Nodes[0].Client.HeartbeatAsync(heartbeat);
        }
    }
}
