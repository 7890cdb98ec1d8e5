using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A cluster for fault injection. With root, each node gets its own network namespace and file system. Without root,
/// proxies sit in front of the raft ports and the nodes share the machine's disk. If root is available but the
/// namespace tools are not, proxies can be combined with separate file systems.
/// </summary>
internal sealed class FaultGround : IAsyncDisposable
{
    private static readonly string[] Settings =
    [
        "-shards-per-collection", "1", "-replication-factor", "1", "-unhealthy-after", "1h", "-snapshot-interval", "3000", "-insecure",
    ];

    private readonly string folder;
    private readonly List<LoopDisk> disks = [];

    private FaultGround(string folder, TestNetwork? network)
    {
        this.folder = folder;
        Network = network;
    }

    /// <summary>The network namespaces; null if the cluster uses proxies.</summary>
    public TestNetwork? Network { get; }

    public ImmutableArray<GroundNode> Nodes { get; private set; } = [];

    /// <summary>The number of nodes that form a majority.</summary>
    public int Majority => (Nodes.Length / 2) + 1;

    /// <summary>The reason why two nodes are not a minority of this cluster; null if they are a minority.</summary>
    public string? TwoNodeFaultSkipReason => Majority > 2 ? null : "needs five nodes";

    /// <summary>Starts the nodes.</summary>
    /// <param name="asRoot">Whether to give each node its own network namespace and file system.</param>
    public static Task<FaultGround> CreateAsync(bool asRoot) => CreateAsync(asRoot, withDisks: asRoot);

    /// <summary>
    /// Starts the nodes behind proxies, each on its own file system. Check <see cref="LoopDisk.GetSkipReasonAsync"/> first.
    /// </summary>
    public static Task<FaultGround> CreateWithDisksAsync() => CreateAsync(withNamespaces: false, withDisks: true);

    private static async Task<FaultGround> CreateAsync(bool withNamespaces, bool withDisks)
    {
        var folder = Directory.CreateTempSubdirectory("vectron-faults-").FullName;
        var ground = new FaultGround(folder, withNamespaces ? await TestNetwork.CreateAsync() : null);
        try
        {
            for (var node = 1; withDisks && node <= RunSettings.Nodes; node++)
            {
                ground.disks.Add(await LoopDisk.MountAsync(Path.Combine(folder, $"{node}")));
            }

            ground.Nodes = withNamespaces ? ground.NamespaceNodes() : ground.ProxyNodes();
            foreach (var node in ground.Nodes)
            {
                node.Process.Start();
            }

            await ground.WaitUntilReadyAsync();
            return ground;
        }
        catch
        {
            await ground.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits for a leader and returns it.</summary>
    public async Task<GroundNode> LeaderAsync()
    {
        GroundNode? leader = null;
        await Eventually.TrueAsync(
            async () =>
            {
                foreach (var node in Nodes.Where(node => node.Process.IsRunning))
                {
                    var state = await node.Process.StateAsync();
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
    public async Task<GroundNode> FollowerAsync(Random random)
    {
        var leader = await LeaderAsync();
        return Nodes.Where(node => node != leader).ElementAt(random.Next(Nodes.Length - 1));
    }

    /// <summary>Returns <paramref name="count"/> nodes: the leader and some followers.</summary>
    public async Task<GroundNode[]> LeaderAndFollowersAsync(int count, Random random)
    {
        var leader = await LeaderAsync();
        return [leader, .. Nodes.Where(node => node != leader).OrderBy(_ => random.Next()).Take(count - 1)];
    }

    /// <summary>Wipes the directory of a stopped node, then starts and readmits the node.</summary>
    public async Task ReplaceAsync(GroundNode node)
    {
        Directory.Delete(node.DataDirectory, recursive: true);
        var outputLength = node.Process.Output.Length;
        node.Process.Start();
        var readmitHint = new Regex($"readmit node {node.Number} with incarnation ([0-9a-f]{{32}})");
        await Eventually.TrueAsync(
            () => Task.FromResult(readmitHint.IsMatch(node.Process.Output[outputLength..])),
            () => $"the wiped node should say how to readmit it; it printed:\n{node.Process.Output[outputLength..]}");
        var incarnation = readmitHint.Matches(node.Process.Output[outputLength..])[^1].Groups[1].Value;
        await Eventually.TrueAsync(
            async () =>
            {
                var otherNode = Nodes.First(other => other != node);
                return (await ReadmissionTests.ReadmitAsync(otherNode.Process, node.Process.NodeId, incarnation)).Code == 0;
            },
            () => "the wiped node should be readmitted");
    }

    /// <summary>Starts all stopped nodes and waits until every node serves.</summary>
    public async Task RestoreAsync()
    {
        foreach (var node in Nodes.Where(node => !node.Process.IsRunning))
        {
            node.Process.Start();
        }

        await WaitUntilReadyAsync();
    }

    public Task WaitUntilReadyAsync() => Task.WhenAll(Nodes.Select(node => node.Process.WaitUntilReadyAsync()));

    /// <summary>Tries one write through a node.</summary>
    public static async Task<bool> CanWriteAsync(GroundNode node, int number)
    {
        try
        {
            _ = await node.Process.Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"127.0.0.1:{number}", RaftAddress = "127.0.0.1:9999" },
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

        if (Network is not null)
        {
            await Network.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    private ImmutableArray<GroundNode> ProxyNodes()
    {
        var ports = Enumerable.Range(0, RunSettings.Nodes).Select(_ => (Shown: FreePorts.Take(), Raft: FreePorts.Take())).ToArray();
        var members = string.Join(',', ports.Select((port, i) => $"{i + 1}:127.0.0.1:{port.Shown}"));
        return [.. ports.Select((port, i) =>
        {
            var disk = disks.ElementAtOrDefault(i);
            var data = disk?.Folder ?? folder;
            var addresses = new NodeAddresses($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{port.Raft}", $"127.0.0.1:{FreePorts.Take()}");
            var process = new DriverProcess((ulong)i + 1, addresses,
                [.. Arguments(i + 1, members, addresses, data), "-advertise-raft-addr", $"127.0.0.1:{port.Shown}"]);
            return new GroundNode(process, Path.Combine(data, $"node-{i + 1}"), new TcpProxy(port.Shown, port.Raft), disk);
        })];
    }

    private ImmutableArray<GroundNode> NamespaceNodes()
    {
        var members = string.Join(',', Enumerable.Range(1, RunSettings.Nodes).Select(node => $"{node}:{TestNetwork.PeerAddress(node)}:7001"));
        var nodes = ImmutableArray.CreateBuilder<GroundNode>();
        for (var node = 1; node <= RunSettings.Nodes; node++)
        {
            var disk = disks[node - 1];
            var client = TestNetwork.ClientAddress(node);
            var addresses = new NodeAddresses($"{client}:6001", $"{TestNetwork.PeerAddress(node)}:7001", $"{client}:8001");
            var process = new DriverProcess((ulong)node, addresses, Arguments(node, members, addresses, disk.Folder), Network!.NamespaceOf(node));
            nodes.Add(new GroundNode(process, Path.Combine(disk.Folder, $"node-{node}"), Proxy: null, disk));
        }

        return nodes.ToImmutable();
    }

    private static string[] Arguments(int node, string members, NodeAddresses addresses, string data) =>
    [
        "-node-id", $"{node}", "-initial-members", members, "-data-dir", data, "-grpc-addr", addresses.Grpc,
        "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. Settings,
    ];
}
