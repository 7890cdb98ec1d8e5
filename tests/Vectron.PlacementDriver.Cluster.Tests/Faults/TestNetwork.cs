namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// One network namespace per node, connected by a bridge in another namespace. The test reaches each node's client port
/// over a separate link, which partitions do not affect. Dispose removes the namespaces and links.
/// </summary>
internal sealed class TestNetwork : IAsyncDisposable
{
    private const string Prefix = "vpd";

    private readonly string prefix = $"{Prefix}{Environment.ProcessId}";

    private TestNetwork()
    {
    }

    /// <summary>Builds a trial network and returns why that failed, or null if namespaces work here.</summary>
    public static async Task<string?> GetSkipReasonAsync()
    {
        if (Shell.WhyNot("ip", "nsenter", "nft") is { } missing)
        {
            return missing;
        }

        try
        {
            await using var network = await CreateAsync();
            await network.CutAsync([1], [2]);
            return null;
        }
        catch (InvalidOperationException exception)
        {
            return $"needs network namespaces: {exception.Message}";
        }
    }

    /// <summary>The address at which peers reach a node. Nodes are numbered from 1.</summary>
    public static string PeerAddress(int node) => $"10.214.0.{node}";

    /// <summary>Where the test reaches a node.</summary>
    public static string ClientAddress(int node) => $"10.213.{node}.2";

    /// <summary>The namespace of a node.</summary>
    public string NamespaceOf(int node) => $"{prefix}-{node}";

    public static async Task<TestNetwork> CreateAsync()
    {
        await RemoveAbandonedAsync();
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
    private static async Task RemoveAbandonedAsync()
    {
        foreach (var line in (await Shell.TryAsync("ip netns list")).Output.Split('\n'))
        {
            var name = line.Split(' ')[0];
            if (name.StartsWith(Prefix, StringComparison.Ordinal) && !Directory.Exists($"/proc/{name[Prefix.Length..].Split('-')[0]}"))
            {
                _ = await Shell.TryAsync($"ip netns del {name}");
            }
        }
    }

    /// <summary>Makes some nodes drop all or a percentage of the packets from others.</summary>
    public async Task DropAsync(int[] at, int[] from, int percent = 100)
    {
        foreach (var node in at)
        {
            var senders = string.Join(',', from.Where(sender => sender != node).Select(PeerAddress));
            await Shell.RunAsync(
                $"ip netns exec {NamespaceOf(node)} nft add rule inet vectron input ip saddr {{ {senders} }} " +
                (percent == 100 ? "drop" : $"numgen random mod 100 < {percent} drop"));
        }
    }

    /// <summary>Partitions two groups of nodes from each other.</summary>
    public async Task CutAsync(int[] group, int[] otherGroup)
    {
        await DropAsync(group, otherGroup);
        await DropAsync(otherGroup, group);
    }

    /// <summary>Limits the bandwidth from a node to its peers.</summary>
    public Task LimitAsync(int node, string rate) => Shell.RunAsync(
        $"ip netns exec {NamespaceOf(node)} tc qdisc replace dev peer root tbf rate {rate} burst 16kbit latency 300ms");

    /// <summary>Undoes every partition and limit.</summary>
    public async Task HealAsync()
    {
        for (var node = 1; node <= RunSettings.Nodes; node++)
        {
            await Shell.RunAsync($"ip netns exec {NamespaceOf(node)} nft flush chain inet vectron input");
            _ = await Shell.TryAsync($"ip netns exec {NamespaceOf(node)} tc qdisc del dev peer root");
        }
    }

    public async ValueTask DisposeAsync()
    {
        for (var node = 1; node <= RunSettings.Nodes; node++)
        {
            _ = await Shell.TryAsync($"ip netns del {NamespaceOf(node)}");
            _ = await Shell.TryAsync($"ip link del {prefix}c{node}");
        }

        _ = await Shell.TryAsync($"ip netns del {prefix}-sw");
    }

    private async Task BuildAsync()
    {
        var bridgeNamespace = $"{prefix}-sw";
        await Shell.RunAsync($"ip netns add {bridgeNamespace}");
        await Shell.RunAsync($"ip -n {bridgeNamespace} link add br0 type bridge");
        await Shell.RunAsync($"ip -n {bridgeNamespace} link set br0 up");
        for (var node = 1; node <= RunSettings.Nodes; node++)
        {
            var nodeNamespace = NamespaceOf(node);
            await Shell.RunAsync($"ip netns add {nodeNamespace}");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set lo up");
            await Shell.RunAsync($"ip link add peer netns {nodeNamespace} type veth peer name p{node} netns {bridgeNamespace}");
            await Shell.RunAsync($"ip -n {bridgeNamespace} link set p{node} master br0 up");
            await Shell.RunAsync($"ip -n {nodeNamespace} addr add {PeerAddress(node)}/24 dev peer");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set peer up");
            await Shell.RunAsync($"ip link add client netns {nodeNamespace} type veth peer name {prefix}c{node}");
            await Shell.RunAsync($"ip -n {nodeNamespace} addr add {ClientAddress(node)}/30 dev client");
            await Shell.RunAsync($"ip -n {nodeNamespace} link set client up");
            await Shell.RunAsync($"ip addr add 10.213.{node}.1/30 dev {prefix}c{node}");
            await Shell.RunAsync($"ip link set {prefix}c{node} up");
            await Shell.RunAsync($"ip netns exec {nodeNamespace} nft add table inet vectron");
            await Shell.RunAsync($"ip netns exec {nodeNamespace} nft add chain inet vectron input {{ type filter hook input priority 0 ; }}");
        }
    }
}
