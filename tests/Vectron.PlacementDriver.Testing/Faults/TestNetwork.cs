namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>
/// One network namespace per node, connected by a bridge in another namespace. The test reaches each node's client port
/// over a separate link, which partitions do not affect. Dispose removes the namespaces and links.
/// </summary>
public sealed class TestNetwork : IAsyncDisposable
{
    private const string CommonPrefix = "vpd";

    private readonly string processPrefix = $"{CommonPrefix}{Environment.ProcessId}";

    private TestNetwork()
    {
    }

    /// <summary>Tries to build a network. Returns null if that works, or else the reason why it failed.</summary>
    public static async Task<string?> GetSkipReasonAsync()
    {
        if (Shell.GetSkipReason("ip", "nsenter", "nft") is { } skipReason)
        {
            return skipReason;
        }

        try
        {
            await using var network = await CreateAsync();
            await network.PartitionAsync([1], [2]);
            return null;
        }
        catch (InvalidOperationException exception)
        {
            return $"needs network namespaces: {exception.Message}";
        }
    }

    /// <summary>The address at which peers reach a node. Nodes are numbered from 1.</summary>
    public static string GetPeerAddress(int node) => $"10.214.0.{node}";

    /// <summary>The address at which the test reaches a node.</summary>
    public static string GetClientAddress(int node) => $"10.213.{node}.2";

    /// <summary>The address at which a node reaches the test.</summary>
    public static string GetTestAddress(int node) => $"10.213.{node}.1";

    /// <summary>The namespace of a node.</summary>
    public string GetNamespace(int node) => $"{processPrefix}-{node}";

    public static async Task<TestNetwork> CreateAsync()
    {
        await RemoveAbandonedNamespacesAsync();
        var network = new TestNetwork();
        try
        {
            await network.BuildAsync();
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    // A killed test leaves its network behind. That network has the same addresses and would receive this test's calls.
    private static async Task RemoveAbandonedNamespacesAsync()
    {
        foreach (var line in (await Shell.TryRunAsync("ip netns list")).Output.Split('\n'))
        {
            var name = line.Split(' ')[0];
            if (name.StartsWith(CommonPrefix, StringComparison.Ordinal) && !Directory.Exists($"/proc/{name[CommonPrefix.Length..].Split('-')[0]}"))
            {
                _ = await Shell.TryRunAsync($"ip netns del {name}");
            }
        }
    }

    /// <summary>Makes the receivers drop a percentage of the packets that come from the given nodes.</summary>
    public async Task DropPacketsAsync(int[] receivers, int[] from, int percent = 100)
    {
        foreach (var node in receivers)
        {
            var senders = string.Join(',', from.Where(sender => sender != node).Select(GetPeerAddress));
            await Shell.RunAsync(
                $"ip netns exec {GetNamespace(node)} nft add rule inet vectron input ip saddr {{ {senders} }} " +
                (percent == 100 ? "drop" : $"numgen random mod 100 < {percent} drop"));
        }
    }

    /// <summary>Partitions two groups of nodes from each other.</summary>
    public async Task PartitionAsync(int[] group, int[] otherGroup)
    {
        await DropPacketsAsync(group, otherGroup);
        await DropPacketsAsync(otherGroup, group);
    }

    /// <summary>Cuts all nodes off until they have given up their connections to each other, and then heals.</summary>
    public async Task BreakPeerConnectionsAsync()
    {
        int[] nodes = [.. Enumerable.Range(1, FaultTestCluster.NodeCount)];
        await DropPacketsAsync(nodes, from: nodes);
        foreach (var node in nodes)
        {
            var list = $"ip netns exec {GetNamespace(node)} ss -Htn state established dport = :7001";
            await Eventually.TrueAsync(
                async () => await Shell.TryRunAsync(list) is (0, ""),
                () => $"node {node} should close its connections");
        }

        await HealAsync();
    }

    /// <summary>Limits the bandwidth from a node to its peers.</summary>
    public Task LimitBandwidthAsync(int node, string rate) => Shell.RunAsync(
        $"ip netns exec {GetNamespace(node)} tc qdisc replace dev peer root tbf rate {rate} burst 16kbit latency 300ms");

    /// <summary>Removes all partitions and bandwidth limits.</summary>
    public async Task HealAsync()
    {
        for (var node = 1; node <= FaultTestCluster.NodeCount; node++)
        {
            await Shell.RunAsync($"ip netns exec {GetNamespace(node)} nft flush chain inet vectron input");
            _ = await Shell.TryRunAsync($"ip netns exec {GetNamespace(node)} tc qdisc del dev peer root");
        }
    }

    public async ValueTask DisposeAsync()
    {
        for (var node = 1; node <= FaultTestCluster.NodeCount; node++)
        {
            _ = await Shell.TryRunAsync($"ip netns del {GetNamespace(node)}");
            _ = await Shell.TryRunAsync($"ip link del {processPrefix}c{node}");
        }

        _ = await Shell.TryRunAsync($"ip netns del {processPrefix}-sw");
    }

    private async Task BuildAsync()
    {
        var bridgeNamespace = $"{processPrefix}-sw";
        await Shell.RunAsync($"ip netns add {bridgeNamespace}");
        await Shell.RunAsync($"ip -n {bridgeNamespace} link add br0 type bridge");
        await Shell.RunAsync($"ip -n {bridgeNamespace} link set br0 up");
        for (var node = 1; node <= FaultTestCluster.NodeCount; node++)
        {
            var nodeNamespace = GetNamespace(node);
            await Shell.RunAsync($"ip netns add {nodeNamespace}");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set lo up");
            await Shell.RunAsync($"ip link add peer netns {nodeNamespace} type veth peer name p{node} netns {bridgeNamespace}");
            await Shell.RunAsync($"ip -n {bridgeNamespace} link set p{node} master br0 up");
            await Shell.RunAsync($"ip -n {nodeNamespace} addr add {GetPeerAddress(node)}/24 dev peer");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set peer up");
            await Shell.RunAsync($"ip link add client netns {nodeNamespace} type veth peer name {processPrefix}c{node}");
            await Shell.RunAsync($"ip -n {nodeNamespace} addr add {GetClientAddress(node)}/30 dev client");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set client up");
            await Shell.RunAsync($"ip addr add {GetTestAddress(node)}/30 dev {processPrefix}c{node}");
            await Shell.RunAsync($"ip link set {processPrefix}c{node} up");
            await Shell.RunAsync($"ip netns exec {nodeNamespace} nft add table inet vectron");
            await Shell.RunAsync($"ip netns exec {nodeNamespace} nft add chain inet vectron input {{ type filter hook input priority 0 ; }}");
        }
    }
}
