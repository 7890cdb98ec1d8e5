namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A node with its proxy and disk, through which faults are injected.</summary>
/// <param name="Process">The node's process.</param>
/// <param name="DataDirectory">The node's own folder in the data directory.</param>
/// <param name="Proxy">The proxy in front of the node's Raft port; null if the cluster uses namespaces.</param>
/// <param name="Disk">The node's own file system; null if the node uses the machine's disk.</param>
internal sealed record FaultTestNode(DriverProcess Process, string DataDirectory, TcpProxy? Proxy, LoopDisk? Disk)
{
    /// <summary>The node id, starting at 1.</summary>
    public int Id => (int)Process.NodeId;
}
