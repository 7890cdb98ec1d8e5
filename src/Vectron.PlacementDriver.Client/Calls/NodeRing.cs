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
    public DriverNode GetRedirectTarget(string address)
    {
        var configured = Array.Find(nodes, node => node.Address.Equals(address, StringComparison.OrdinalIgnoreCase));
        if (configured is not null)
        {
            return configured;
        }

        // Lazy ensures that concurrent calls create only one node for an address.
        var target = redirectTargets.GetOrAdd(address, _ => new Lazy<DriverNode>(() => createNode(address)));
        return target.Value;
    }

    /// <summary>
    /// Advances to the next node, unless another call has already moved on from the failed node. This way, many calls
    /// that fail together advance the position only once.
    /// </summary>
    public void AdvancePast(DriverNode failedNode)
    {
        var failedIndex = Array.IndexOf(nodes, failedNode);
        if (failedIndex < 0)
        {
            // A node that is known only from a redirect is not in the ring.
            return;
        }

        var nextIndex = (failedIndex + 1) % nodes.Length;
        Interlocked.CompareExchange(ref currentIndex, nextIndex, comparand: failedIndex);
    }

    public void Dispose()
    {
        var redirectNodes = redirectTargets.Values.Select(target => target.Value);
        foreach (var node in nodes.Concat(redirectNodes))
        {
            node.Dispose();
        }
    }
}
