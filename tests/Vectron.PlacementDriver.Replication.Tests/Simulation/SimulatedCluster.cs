namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>The simulated nodes and their disks, with methods to inject faults.</summary>
internal sealed class SimulatedCluster
{
    private readonly EventLoop loop;
    private readonly SimulationAudit audit;
    private readonly ulong[] nodeIds;
    private readonly SortedDictionary<ulong, SimulatedDisk> disks = [];
    private readonly SortedDictionary<ulong, SimulatedNode> nodes = [];

    public SimulatedCluster(EventLoop loop, SimulationAudit audit, int size)
    {
        this.loop = loop;
        this.audit = audit;
        nodeIds = [.. Enumerable.Range(1, size).Select(node => (ulong)node)];
        Network = new SimulatedNetwork(loop, node => nodes.GetValueOrDefault(node));
        foreach (var nodeId in nodeIds)
        {
            disks.Add(nodeId, new SimulatedDisk(loop));
            Start(nodeId);
        }
    }

    public SimulatedNetwork Network { get; }

    /// <summary>The running nodes.</summary>
    public IReadOnlyCollection<SimulatedNode> Nodes => nodes.Values;

    /// <summary>Picks a random node. Returns null if the picked node is down.</summary>
    public SimulatedNode? PickRandomNode() => nodes.GetValueOrDefault(PickRandomNodeId());

    public ulong PickRandomNodeId() => nodeIds[loop.Random.Next(nodeIds.Length)];

    /// <summary>Returns the leader, or a random node if there is none.</summary>
    public ulong PickLeaderOrRandomNodeId() => nodes.Values.FirstOrDefault(node => node.Raft.IsLeading)?.Process.NodeId ?? PickRandomNodeId();

    public SimulatedDisk GetDisk(ulong nodeId) => disks[nodeId];

    public SimulatedNode? FindNode(ulong nodeId) => nodes.GetValueOrDefault(nodeId);

    public void Start(ulong nodeId)
    {
        if (!nodes.ContainsKey(nodeId))
        {
            var node = new SimulatedNode(loop, Network, disks[nodeId], nodeId, nodeIds);
            node.Applied += audit.RecordAppliedEntry;
            nodes.Add(nodeId, node);
            node.Start();
        }
    }

    /// <summary>Stops a node gracefully. The responses that it sends while stopping are still delivered.</summary>
    public async Task StopAsync(ulong nodeId, TimeSpan timeout)
    {
        if (nodes.TryGetValue(nodeId, out var node))
        {
            _ = await Task.WhenAny(node.StopAsync(timeout), node.Process.Exited);
            await loop.DelayAsync(TimeSpan.FromMilliseconds(1));
            if (nodes.GetValueOrDefault(nodeId) == node)
            {
                Kill(nodeId);
            }
        }
    }

    public void Kill(ulong nodeId)
    {
        if (nodes.Remove(nodeId, out var node))
        {
            node.Kill();
        }
    }

    /// <summary>Ends all faults.</summary>
    public void Heal()
    {
        Network.Heal();
        foreach (var nodeId in nodeIds)
        {
            Start(nodeId);
            disks[nodeId].StalledUntilTicks = 0;
            nodes[nodeId].Process.PausedUntilTicks = 0;
        }
    }

    /// <summary>Blocks a node's incoming traffic, its outgoing traffic, or both.</summary>
    public void Partition(ulong nodeId, bool incoming, bool outgoing)
    {
        foreach (var other in nodeIds.Where(other => other != nodeId))
        {
            Network.SetCut(other, nodeId, incoming);
            Network.SetCut(nodeId, other, outgoing);
        }
    }
}
