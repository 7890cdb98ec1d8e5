using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>A node with its proxy and disk. Tests use the proxy and the disk to inject faults.</summary>
/// <param name="Process">The node's process.</param>
/// <param name="DataDirectory">The folder that holds this node's data, such as "node-1" under -data-dir.</param>
/// <param name="Proxy">The proxy in front of the node's Raft port; null if the cluster uses network namespaces.</param>
/// <param name="Disk">The node's own file system; null if the node uses the machine's disk.</param>
public sealed record FaultTestNode(DriverProcess Process, string DataDirectory, TcpProxy? Proxy, LoopDisk? Disk)
{
    /// <summary>The node id, starting at 1.</summary>
    public int Id => (int)Process.NodeId;
}
