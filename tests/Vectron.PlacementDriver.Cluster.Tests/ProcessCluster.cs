using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// A cluster of placement driver nodes that run as real processes on loopback. Dispose deletes their data.
/// </summary>
internal sealed class ProcessCluster : IAsyncDisposable
{
    private readonly string dataDirectory = Directory.CreateTempSubdirectory("vectron-pd-").FullName;

    private ProcessCluster(int size, string[] extraArguments)
    {
        var addresses = Enumerable.Range(0, size).Select(_ => NewAddresses()).ToArray();
        var members = addresses.Select((address, i) => $"{i + 1}:{address.Raft}").ToArray();
        Nodes = [.. addresses.Select((address, i) => NewNode((ulong)i + 1, address, members, extraArguments))];
    }

    public IReadOnlyList<DriverProcess> Nodes { get; }

    /// <summary>Creates a cluster and assigns its addresses, without starting any node.</summary>
    public static ProcessCluster Plan(int size, params string[] extraArguments) => new(size, extraArguments);

    /// <summary>
    /// Starts a cluster and waits until every node serves, has announced its address, and the feature level is raised. Native nodes
    /// serve so early that a test would otherwise race with the last two.
    /// </summary>
    public static Task<ProcessCluster> StartAsync(int size, params string[] extraArguments) => StartAsync(Plan(size, extraArguments), settles: true);

    /// <summary>Starts a cluster and waits only until every node serves.</summary>
    public static Task<ProcessCluster> StartUntilReadyAsync(int size) => StartAsync(Plan(size), settles: false);

    private static async Task<ProcessCluster> StartAsync(ProcessCluster cluster, bool settles)
    {
        try
        {
            cluster.StartAll();
            await cluster.WaitUntilReadyAsync();
            if (settles)
            {
                await Eventually.TrueAsync(cluster.HasSettledAsync, () => cluster.Nodes[0].Output);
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
    public string DataDirectoryOf(DriverProcess node) => Path.Combine(dataDirectory, $"node-{node.NodeId}");

    /// <summary>Returns the leader, as reported by any running node.</summary>
    public async Task<DriverProcess> LeaderAsync()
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
            () => "a running node should lead");
        return leader!;
    }

    /// <summary>Registers a worker and lets it send its first heartbeat, so that collections can be created.</summary>
    public Task EnrollWorkerAsync(DriverProcess? through = null) => EnrollAsync(through ?? Nodes[0]);

    /// <summary>
    /// Registers a worker and sends one heartbeat for it. Retries if a busy machine does not answer in time.
    /// </summary>
    public static Task EnrollAsync(DriverProcess through) => Eventually.TrueAsync(
        async () =>
        {
            var registered = await through.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" },
                deadline: DateTime.UtcNow.AddSeconds(10));
            var heartbeat = await through.Client.HeartbeatAsync(
                new HeartbeatRequest { WorkerId = registered.WorkerId }, deadline: DateTime.UtcNow.AddSeconds(10));
            return heartbeat.Ok;
        },
        () => $"a worker should be registered through node {through.NodeId}; it printed:\n{through.Output}");

    /// <summary>
    /// Re-registers the first worker, with several calls in parallel, until the log holds this many entries. Heartbeats
    /// alone would not write entries. A call with an unknown outcome is not retried, because the next call replaces it.
    /// </summary>
    public static async Task WriteUntilAsync(DriverProcess through, long index)
    {
        const int round = 500;
        while ((await through.StateAsync()).GetProperty("appliedIndex").GetInt64() < index)
        {
            await Parallel.ForAsync(0, round, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, _) =>
            {
                try
                {
                    await EnrollAsync(through);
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
    public DriverProcess SecondProcessOn(DriverProcess node, params string[] extraArguments)
    {
        var addresses = NewAddresses();
        return NewNode(node.NodeId, addresses, [$"{node.NodeId}:{addresses.Raft}"], extraArguments);
    }

    /// <summary>
    /// Creates a process that has a node's addresses and data directory, but different initial members.
    /// Does not start it.
    /// </summary>
    public DriverProcess WithOtherInitialMembers(DriverProcess node, params IEnumerable<string> members) =>
        NewNode(node.NodeId, node.Addresses, members);

    /// <summary>Creates a new node that is configured to join the given nodes. Does not start it.</summary>
    public DriverProcess Newcomer(ulong nodeId, IReadOnlyList<DriverProcess> members)
    {
        var addresses = NewAddresses();
        return NewNode(
            nodeId, addresses, members.Select(node => $"{node.NodeId}:{node.Addresses.Raft}").Append($"{nodeId}:{addresses.Raft}"));
    }

    /// <summary>
    /// Creates the two nodes that will grow this single-node cluster to three nodes. Does not start them.
    /// </summary>
    public IReadOnlyList<DriverProcess> CreateSecondAndThirdNodes(params string[] extraArguments)
    {
        var addresses = new[] { NewAddresses(), NewAddresses() };
        string[] initial = [$"{Nodes[0].NodeId}:{Nodes[0].Addresses.Raft}", $"2:{addresses[0].Raft}", $"3:{addresses[1].Raft}"];
        return [.. addresses.Select((address, i) => NewNode((ulong)i + 2, address, initial, extraArguments))];
    }

    /// <summary>Waits until all nodes have applied the same index, and returns their state hashes.</summary>
    public async Task<IReadOnlyList<string>> StateHashesAsync()
    {
        string[] hashes = [];
        await Eventually.TrueAsync(
            async () =>
            {
                var states = await Task.WhenAll(Nodes.Select(node => node.StateAsync()));
                hashes = [.. states.Select(state => state.GetProperty("stateHash").GetString()!)];

                // A node may apply an entry while it answers, so use the state index, which matches the hash.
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

    private DriverProcess NewNode(
        ulong nodeId, NodeAddresses addresses, IEnumerable<string> initialMembers, params string[] extraArguments) => new(nodeId, addresses,
    [
        "-node-id", $"{nodeId}", "-initial-members", string.Join(',', initialMembers), "-data-dir", dataDirectory,
        "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. extraArguments,
    ]);

    private static NodeAddresses NewAddresses() =>
        new($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}");

    private async Task<bool> HasSettledAsync()
    {
        var status = await Nodes[0].Operator.GetClusterStatusAsync(new GetClusterStatusRequest());
        return status.Nodes.All(node => node is { GrpcAddress.Length: > 0, Problem.Length: 0 })
            && status.FeatureLevel >= status.Nodes.Min(node => node.MaxFeatureLevel);
    }
}
