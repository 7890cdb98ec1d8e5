using System.Collections.Concurrent;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The driver's nodes in order, and the node that is currently in use.</summary>
/// <param name="addresses">The addresses from the client's options.</param>
/// <param name="connect">Creates the node for an address.</param>
internal sealed class NodeRing(IEnumerable<string> addresses, Func<string, DriverNode> connect) : IDisposable
{
    private readonly DriverNode[] nodes = [.. addresses.Select(connect)];

    // Leaders that are known only from redirects, not from the client's options. Keyed by address.
    private readonly ConcurrentDictionary<string, Lazy<DriverNode>> leaders = new(StringComparer.OrdinalIgnoreCase);

    private int position;

    public DriverNode Current => nodes[Volatile.Read(ref position)];

    /// <summary>
    /// Returns the node that a redirect points to. Use that node only for the redirected call, because this client may
    /// be unable to reach it.
    /// </summary>
    public DriverNode At(string address) =>
        Array.Find(nodes, node => node.Address.Equals(address, StringComparison.OrdinalIgnoreCase))
        ?? leaders.GetOrAdd(address, newAddress => new Lazy<DriverNode>(() => connect(newAddress))).Value;

    /// <summary>
    /// Advances to the next node, unless another call has already moved on from the failed node. This way, many calls
    /// that fail together advance the position only once.
    /// </summary>
    public void AdvancePast(DriverNode failed)
    {
        var failedPosition = Array.IndexOf(nodes, failed);
        if (failedPosition >= 0)
        {
            Interlocked.CompareExchange(ref position, (failedPosition + 1) % nodes.Length, failedPosition);
        }
    }

    public void Dispose()
    {
        foreach (var node in nodes.Concat(leaders.Values.Select(leader => leader.Value)))
        {
            node.Dispose();
        }
    }
}
