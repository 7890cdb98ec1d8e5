using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>
/// A cluster for fault injection. It can be set up in four ways:
/// (1) Each node has its own network namespace and file system. This needs root and the namespace tools.
/// (2) Proxies sit in front of the Raft ports, and each node has its own file system. This needs root.
/// (3) Proxies sit in front of the Raft ports, and the nodes share the machine's disk. This works without root.
/// (4) Each node has its own network namespace, and finds the others through a name server. This needs root.
/// </summary>
public sealed class FaultTestCluster : IAsyncDisposable
{
    /// <summary>The cluster size: VECTRON_NODES, or three by default.</summary>
    public static readonly int NodeCount =
        int.TryParse(Environment.GetEnvironmentVariable("VECTRON_NODES"), out var count) ? count : 3;

    private static readonly string[] CommonArguments =
    [
        "-shards-per-collection", "1", "-replication-factor", "1", "-unhealthy-after", "1h", "-snapshot-interval", "3000", "-insecure",
    ];

    private readonly string folder;
    private readonly string[] extraArguments;
    private readonly List<LoopDisk> disks = [];

    private FaultTestCluster(string folder, TestNetwork? network, string[] extraArguments)
    {
        this.folder = folder;
        this.extraArguments = extraArguments;
        Network = network;
    }

    /// <summary>The network namespaces; null if the cluster uses proxies.</summary>
    public TestNetwork? Network { get; }

    /// <summary>The name server; null if the nodes know each other by number.</summary>
    public NameServer? NameServer { get; private set; }

    public ImmutableArray<FaultTestNode> Nodes { get; private set; } = [];

    /// <summary>The number of nodes that form a majority.</summary>
    public int MajoritySize => (Nodes.Length / 2) + 1;

    /// <summary>
    /// The reason to skip faults that affect two nodes; null if the cluster is large enough for them.
    /// </summary>
    public string? TwoNodeFaultSkipReason => MajoritySize > 2 ? null : "needs five nodes";

    /// <summary>Starts the nodes.</summary>
    /// <param name="asRoot">Whether to give each node its own network namespace and file system.</param>
    /// <param name="extraArguments">Further flags for every node.</param>
    public static Task<FaultTestCluster> CreateAsync(bool asRoot, params string[] extraArguments) => CreateAsync(asRoot, withDisks: asRoot, extraArguments);

    /// <summary>Starts the nodes in network namespaces, with TLS unless <paramref name="tls"/> is null.</summary>
    public static Task<FaultTestCluster> CreateInNamespacesAsync(ClusterTls? tls, params string[] extraArguments) =>
        CreateAsync(withNamespaces: true, withDisks: true, extraArguments, tls);

    /// <summary>
    /// Starts the nodes behind proxies, and gives each node its own file system. First call
    /// <see cref="LoopDisk.GetSkipReasonAsync"/> to check that this machine can create the file systems.
    /// </summary>
    public static Task<FaultTestCluster> CreateWithDisksAsync() => CreateAsync(withNamespaces: false, withDisks: true, extraArguments: []);

    /// <summary>
    /// Starts the nodes in network namespaces, with a name server. They share the machine's disk, because their mount
    /// namespaces would keep separate file systems in use.
    /// </summary>
    public static Task<FaultTestCluster> CreateWithNameServerAsync() =>
        CreateAsync(withNamespaces: true, withDisks: false, extraArguments: [], withNameServer: true);

    private static async Task<FaultTestCluster> CreateAsync(
        bool withNamespaces, bool withDisks, string[] extraArguments, ClusterTls? tls = null,
        bool withNameServer = false)
    {
        var folder = Directory.CreateTempSubdirectory("vectron-faults-").FullName;
        var cluster = new FaultTestCluster(folder, withNamespaces ? await TestNetwork.CreateAsync() : null, extraArguments);
        try
        {
            for (var node = 1; withDisks && node <= NodeCount; node++)
            {
                cluster.disks.Add(await LoopDisk.MountAsync(Path.Combine(folder, $"{node}")));
            }

            cluster.NameServer = withNameServer ? new NameServer() : null;
            cluster.Nodes = withNamespaces ? cluster.CreateNamespaceNodes(tls) : cluster.CreateProxyNodes();
            foreach (var node in cluster.Nodes)
            {
                node.Process.Start();
            }

            await cluster.WaitUntilReadyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits for a leader and returns it.</summary>
    public async Task<FaultTestNode> GetLeaderAsync()
    {
        FaultTestNode? leader = null;
        await Eventually.TrueAsync(
            async () =>
            {
                foreach (var node in Nodes.Where(node => node.Process.IsRunning))
                {
                    var state = await node.Process.GetStateAsync();
                    if (state.GetProperty("role").GetString() == "leader")
                    {
                        leader = node;
                        return true;
                    }
                }

                return false;
            },
            () => "a leader should be elected");
        return leader!;
    }

    /// <summary>Returns a random follower.</summary>
    public async Task<FaultTestNode> GetRandomFollowerAsync(Random random)
    {
        var leader = await GetLeaderAsync();
        return Nodes.Where(node => node != leader).ElementAt(random.Next(Nodes.Length - 1));
    }

    /// <summary>Returns <paramref name="count"/> nodes: the leader and some followers.</summary>
    public async Task<FaultTestNode[]> GetLeaderAndFollowersAsync(int count, Random random)
    {
        var leader = await GetLeaderAsync();
        return [leader, .. Nodes.Where(node => node != leader).OrderBy(_ => random.Next()).Take(count - 1)];
    }

    /// <summary>Wipes the directory of a stopped node, then starts and readmits the node.</summary>
    public async Task WipeAndReadmitAsync(FaultTestNode node)
    {
        Directory.Delete(node.DataDirectory, recursive: true);
        var outputLength = node.Process.Output.Length;
        node.Process.Start();
        var readmitHint = new Regex($"readmit node {node.Id} with incarnation ([0-9a-f]{{32}})");
        await Eventually.TrueAsync(
            () => Task.FromResult(readmitHint.IsMatch(node.Process.Output[outputLength..])),
            () => $"the wiped node should say how to readmit it; it printed:\n{node.Process.Output[outputLength..]}");
        var incarnation = readmitHint.Matches(node.Process.Output[outputLength..])[^1].Groups[1].Value;
        await Eventually.TrueAsync(
            async () =>
            {
                var otherNode = Nodes.First(other => other != node);
                return (await otherNode.Process.ReadmitAsync(node.Process.NodeId, incarnation)).Code == 0;
            },
            () => "the wiped node should be readmitted");
    }

    /// <summary>Starts all stopped nodes and waits until every node serves.</summary>
    public async Task RestartStoppedNodesAsync()
    {
        foreach (var node in Nodes.Where(node => !node.Process.IsRunning))
        {
            node.Process.Start();
        }

        await WaitUntilReadyAsync();
    }

    public Task WaitUntilReadyAsync() => Task.WhenAll(Nodes.Select(node => node.Process.WaitUntilReadyAsync()));

    /// <summary>Sends one write (a worker registration) to a node, and returns whether it succeeded.</summary>
    public static async Task<bool> TryWriteAsync(FaultTestNode node, int workerPort)
    {
        try
        {
            _ = await node.Process.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"127.0.0.1:{workerPort}", RaftAddress = "127.0.0.1:9999" },
                deadline: DateTime.UtcNow.AddSeconds(1));
            return true;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.Process.DisposeAsync();
            node.Proxy?.Dispose();
        }

        foreach (var disk in disks)
        {
            await disk.DisposeAsync();
        }

        if (NameServer is not null)
        {
            await NameServer.DisposeAsync();
        }

        if (Network is not null)
        {
            await Network.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    private ImmutableArray<FaultTestNode> CreateProxyNodes()
    {
        var ports = Enumerable.Range(0, NodeCount)
            .Select(_ => (Advertised: FreePorts.Take(), Raft: FreePorts.Take())).ToArray();
        var members = string.Join(',', ports.Select((port, i) => $"{i + 1}:127.0.0.1:{port.Advertised}"));
        return [.. ports.Select((port, i) =>
        {
            var disk = disks.ElementAtOrDefault(i);
            var dataDirectory = disk?.Folder ?? folder;
            var addresses = new NodeAddresses($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{port.Raft}", $"127.0.0.1:{FreePorts.Take()}");
            var process = new DriverProcess((ulong)i + 1, addresses,
                [.. BuildArguments(i + 1, members, addresses, dataDirectory), "-advertise-raft-addr", $"127.0.0.1:{port.Advertised}"]);
            return new FaultTestNode(process, Path.Combine(dataDirectory, $"node-{i + 1}"), new TcpProxy(port.Advertised, port.Raft), disk);
        })];
    }

    private ImmutableArray<FaultTestNode> CreateNamespaceNodes(ClusterTls? tls)
    {
        Func<int, string> getHost = NameServer is null ? TestNetwork.GetPeerAddress : NameServer.GetHostName;
        var members = string.Join(',', Enumerable.Range(1, NodeCount).Select(id => $"{id}:{getHost(id)}:7001"));
        var nodes = ImmutableArray.CreateBuilder<FaultTestNode>();
        for (var nodeId = 1; nodeId <= NodeCount; nodeId++)
        {
            var disk = disks.ElementAtOrDefault(nodeId - 1);
            var dataDirectory = disk?.Folder ?? folder;
            var clientAddress = TestNetwork.GetClientAddress(nodeId);
            var addresses = new NodeAddresses($"{clientAddress}:6001", $"{TestNetwork.GetPeerAddress(nodeId)}:7001", $"{clientAddress}:8001");
            var arguments = BuildArguments(nodeId, members, addresses, dataDirectory);
            if (NameServer is not null)
            {
                arguments = [.. arguments, "-advertise-raft-addr", $"{getHost(nodeId)}:7001"];
            }

            if (tls is not null)
            {
                arguments = [.. arguments.Where(flag => flag != "-insecure")];
            }

            var process = new DriverProcess(
                (ulong)nodeId,
                addresses,
                [.. arguments, .. tls?.CreateNodeArguments((ulong)nodeId, addresses) ?? []],
                Network!.GetNamespace(nodeId),
                tls is null ? null : tls.CreateOperatorHandler)
            {
                ReplacedFiles = NameServer is null ? [] : NameServer.WriteSystemFiles(nodeId, folder),
            };
            nodes.Add(new FaultTestNode(process, Path.Combine(dataDirectory, $"node-{nodeId}"), Proxy: null, disk));
        }

        return nodes.ToImmutable();
    }

    private string[] BuildArguments(int nodeId, string members, NodeAddresses addresses, string dataDirectory) =>
    [
        "-node-id", $"{nodeId}", "-initial-members", members, "-data-dir", dataDirectory, "-grpc-addr", addresses.Grpc,
        "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. CommonArguments, .. extraArguments,
    ];
}
