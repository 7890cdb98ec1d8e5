namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>A node with its proxy and disk, through which faults are injected.</summary>
/// <param name="Process">The node.</param>
/// <param name="DataDirectory">The node's own folder in the data directory.</param>
/// <param name="Proxy">The proxy in front of its raft port; null if the cluster uses namespaces.</param>
/// <param name="Disk">Its file system; null if it uses the machine's.</param>
internal sealed record GroundNode(DriverProcess Process, string DataDirectory, TcpProxy? Proxy, LoopDisk? Disk)
{
    /// <summary>The node id, starting at 1.</summary>
    public int Number => (int)Process.NodeId;
}
