using System.Collections.Concurrent;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>A circular list of the driver's nodes that tracks which node is currently in use.</summary>
/// <param name="addresses">The addresses from the client's options.</param>
/// <param name="createNode">Creates the node for an address.</param>
internal sealed class NodeRing(IEnumerable<string> addresses, Func<string, DriverNode> createNode) : IDisposable
{
    private readonly DriverNode[] nodes = [.. addresses.Select(createNode)];

    // Leaders that are known only from redirects, not from the client's options. Keyed by address.
    private readonly ConcurrentDictionary<string, Lazy<DriverNode>> redirectTargets = new(StringComparer.OrdinalIgnoreCase);

    private int currentIndex;

    public DriverNode Current => nodes[Volatile.Read(ref currentIndex)];

    /// <summary>
    /// Returns the node that a redirect points to. That node may be unreachable from this client, so use it for
    /// the redirected call only, not for later calls.
    /// </summary>
    public DriverNode GetRedirectTarget(string address) =>
        Array.Find(nodes, node => node.Address.Equals(address, StringComparison.OrdinalIgnoreCase))
        ?? redirectTargets.GetOrAdd(address, newAddress => new Lazy<DriverNode>(() => createNode(newAddress))).Value;

    /// <summary>
    /// Advances to the next node, unless another call has already moved on from the failed node. This way, many calls
    /// that fail together advance the position only once.
    /// </summary>
    public void AdvancePast(DriverNode failedNode)
    {
        var failedIndex = Array.IndexOf(nodes, failedNode);
        if (failedIndex >= 0)
        {
            Interlocked.CompareExchange(ref currentIndex, (failedIndex + 1) % nodes.Length, failedIndex);
        }
    }

    public void Dispose()
    {
        foreach (var node in nodes.Concat(redirectTargets.Values.Select(leader => leader.Value)))
        {
            node.Dispose();
        }
    }
}
