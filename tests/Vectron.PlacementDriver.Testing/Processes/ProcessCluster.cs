using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>
/// A cluster of placement driver nodes that run as real processes on loopback. Dispose deletes their data.
/// </summary>
public sealed class ProcessCluster : IAsyncDisposable
{
    private readonly string dataDirectory = Directory.CreateTempSubdirectory("vectron-pd-").FullName;
    private readonly ClusterTls? tls;

    private ProcessCluster(int size, string[] extraArguments, ClusterTls? tls = null)
    {
        this.tls = tls;
        var addresses = Enumerable.Range(0, size).Select(_ => AllocateAddresses()).ToArray();
        var members = addresses.Select((address, i) => $"{i + 1}:{address.Raft}").ToArray();
        Nodes = [.. addresses.Select((address, i) => CreateNode((ulong)i + 1, address, members, extraArguments))];
    }

    public IReadOnlyList<DriverProcess> Nodes { get; }

    /// <summary>Creates a cluster and assigns its addresses, without starting any node.</summary>
    public static ProcessCluster Create(int size, params string[] extraArguments) => new(size, extraArguments);

    /// <summary>
    /// Starts a cluster and waits until every node is ready and the startup tasks are done: all nodes have announced
    /// their addresses, and the feature level has been raised. Natively compiled nodes become ready so quickly that a
    /// test would otherwise race with these tasks.
    /// </summary>
    public static Task<ProcessCluster> StartAsync(int size, params string[] extraArguments) => StartAsync(Create(size, extraArguments), shouldWaitForStartupTasks: true);

    /// <summary>Like <see cref="StartAsync(int, string[])"/>, with TLS unless <paramref name="tls"/> is null.</summary>
    public static Task<ProcessCluster> StartAsync(int size, ClusterTls? tls, params string[] extraArguments) =>
        StartAsync(new ProcessCluster(size, extraArguments, tls), shouldWaitForStartupTasks: true);

    /// <summary>Starts a cluster and waits until every node is ready, but not for the startup tasks.</summary>
    public static Task<ProcessCluster> StartUntilReadyAsync(int size) => StartAsync(Create(size), shouldWaitForStartupTasks: false);

    /// <summary>
    /// Starts a cluster for a test that neither stops a node nor reads its metrics. The nodes run in the test process,
    /// because the JIT compiler needs seconds for each new process. With VECTRON_BIN, they are still those programs.
    /// </summary>
    public static Task<ProcessCluster> StartLightweightAsync(int size, params string[] extraArguments) => StartAsync(
        Create(size, extraArguments), shouldWaitForStartupTasks: true, isInProcess: TestedPrograms.Folder is null);

    private static async Task<ProcessCluster> StartAsync(
        ProcessCluster cluster, bool shouldWaitForStartupTasks, bool isInProcess = false)
    {
        try
        {
            if (isInProcess)
            {
                await Task.WhenAll(cluster.Nodes.Select(node => node.StartInProcessAsync()));
            }
            else
            {
                cluster.StartAll();
            }

            await cluster.WaitUntilReadyAsync();
            if (shouldWaitForStartupTasks)
            {
                await Eventually.TrueAsync(cluster.AreStartupTasksDoneAsync, () => cluster.Nodes[0].Output);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public void StartAll()
    {
        foreach (var node in Nodes)
        {
            node.Start();
        }
    }

    public Task WaitUntilReadyAsync() => Task.WhenAll(Nodes.Select(node => node.WaitUntilReadyAsync()));

    /// <summary>The data directory of one node.</summary>
    public string GetDataDirectory(DriverProcess node) => Path.Combine(dataDirectory, $"node-{node.NodeId}");

    /// <summary>Returns the leader, as reported by any running node.</summary>
    public async Task<DriverProcess> GetLeaderAsync()
    {
        DriverProcess? leader = null;
        await Eventually.TrueAsync(
            async () =>
            {
                var address = (await Nodes.First(node => node.IsRunning).Client
                    .GetLeaderAsync(new GetLeaderRequest(), deadline: DateTime.UtcNow.AddSeconds(5))).LeaderAddress;
                leader = Nodes.SingleOrDefault(node => node.Addresses.Grpc == address && node.IsRunning);
                return leader is not null;
            },
            () => "a running node should be the leader");
        return leader!;
    }

    /// <summary>Registers a worker and sends its first heartbeat, so that collections can be created.</summary>
    public Task EnrollWorkerAsync(DriverProcess? viaNode = null) => EnrollWorkerViaAsync(viaNode ?? Nodes[0]);

    /// <summary>
    /// Registers a worker and sends one heartbeat for it. Retries if a busy machine does not respond in time.
    /// </summary>
    public static Task EnrollWorkerViaAsync(DriverProcess viaNode) => Eventually.TrueAsync(
        async () =>
        {
            var registered = await viaNode.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" },
                deadline: DateTime.UtcNow.AddSeconds(10));
            var heartbeat = await viaNode.Client.HeartbeatAsync(
                new HeartbeatRequest { WorkerId = registered.WorkerId }, deadline: DateTime.UtcNow.AddSeconds(10));
            return heartbeat.Ok;
        },
        () => $"a worker should be registered through node {viaNode.NodeId}; it printed:\n{viaNode.Output}");

    /// <summary>
    /// Re-registers the first worker, with several calls in parallel, until the log reaches the given index.
    /// Heartbeats alone would not add log entries. A call with an unknown outcome is not retried, because the next call
    /// has the same effect.
    /// </summary>
    public static async Task WriteUntilIndexAsync(DriverProcess viaNode, long index)
    {
        const int writesPerRound = 500;
        const int maxRounds = 1_000;
        for (var round = 0; (await viaNode.GetStateAsync()).GetProperty("appliedIndex").GetInt64() < index; round++)
        {
            if (round > maxRounds)
            {
                throw new TimeoutException($"the log has not reached index {index} after {round} rounds of writes");
            }

            await Parallel.ForAsync(0, writesPerRound, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, _) =>
            {
                try
                {
                    await EnrollWorkerViaAsync(viaNode);
                }
                catch (RpcException error) when (error.StatusCode == StatusCode.Unavailable)
                {
                    // On a busy machine the leader may change. Writing continues under the next leader.
                }
            });
        }
    }

    /// <summary>
    /// Creates a second process that has its own ports but uses a node's data directory. Does not start it.
    /// </summary>
    public DriverProcess CreateProcessSharingDataDirectory(DriverProcess node, params string[] extraArguments)
    {
        var addresses = AllocateAddresses();
        return CreateNode(node.NodeId, addresses, [$"{node.NodeId}:{addresses.Raft}"], extraArguments);
    }

    /// <summary>
    /// Creates a process that has a node's addresses and data directory, but different initial members.
    /// Does not start it.
    /// </summary>
    public DriverProcess CreateNodeWithInitialMembers(DriverProcess node, params IEnumerable<string> members) =>
        CreateNode(node.NodeId, node.Addresses, members);

    /// <summary>Creates a new node that is configured to join the given nodes. Does not start it.</summary>
    public DriverProcess CreateJoiningNode(ulong nodeId, IReadOnlyList<DriverProcess> members)
    {
        var addresses = AllocateAddresses();
        return CreateNode(
            nodeId, addresses, members.Select(node => $"{node.NodeId}:{node.Addresses.Raft}").Append($"{nodeId}:{addresses.Raft}"));
    }

    /// <summary>
    /// Creates the two nodes that will grow this single-node cluster to three nodes. Does not start them.
    /// </summary>
    public IReadOnlyList<DriverProcess> CreateSecondAndThirdNodes(params string[] extraArguments)
    {
        var addresses = new[] { AllocateAddresses(), AllocateAddresses() };
        string[] initialMembers = [$"{Nodes[0].NodeId}:{Nodes[0].Addresses.Raft}", $"2:{addresses[0].Raft}", $"3:{addresses[1].Raft}"];
        return [.. addresses.Select((address, i) => CreateNode((ulong)i + 2, address, initialMembers, extraArguments))];
    }

    /// <summary>Waits until all nodes have applied the same index, and returns their state hashes.</summary>
    public async Task<IReadOnlyList<string>> GetStateHashesAsync()
    {
        string[] hashes = [];
        await Eventually.TrueAsync(
            async () =>
            {
                var states = await Task.WhenAll(Nodes.Select(node => node.GetStateAsync()));
                hashes = [.. states.Select(state => state.GetProperty("stateHash").GetString()!)];

                // A node may apply an entry while it builds its response. So also compare stateIndex, which is the
                // index at which the hash was computed.
                return states.Select(state => (state.GetProperty("appliedIndex").GetInt64(), state.GetProperty("stateIndex").GetInt64()))
                    .Distinct().Count() == 1;
            },
            () => "all nodes should apply the same entries");
        return hashes;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(dataDirectory, recursive: true);
    }

    private DriverProcess CreateNode(
        ulong nodeId, NodeAddresses addresses, IEnumerable<string> initialMembers, params string[] extraArguments) => new(nodeId, addresses,
    [
        "-node-id", $"{nodeId}", "-initial-members", string.Join(',', initialMembers), "-data-dir", dataDirectory,
        "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. extraArguments,
        .. tls?.CreateNodeArguments(nodeId, addresses) ?? [],
    ], createTlsHandler: tls is null ? null : tls.CreateOperatorHandler);

    private static NodeAddresses AllocateAddresses() =>
        new($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}");

    private async Task<bool> AreStartupTasksDoneAsync()
    {
        var status = await Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest());
        return status.ClusterUid.Length > 0
            && status.Nodes.All(node => node is { GrpcAddress.Length: > 0, Problem.Length: 0 })
            && status.FeatureLevel >= status.Nodes.Min(node => node.MaxFeatureLevel);
    }
}
