namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>The simulated nodes and their disks, with methods to inject faults.</summary>
internal sealed class SimulatedCluster
{
    private readonly EventLoop loop;
    private readonly SimulationAudit audit;
    private readonly ulong[] members;
    private readonly SortedDictionary<ulong, SimulatedDisk> disks = [];
    private readonly SortedDictionary<ulong, SimulatedNode> nodes = [];

    public SimulatedCluster(EventLoop loop, SimulationAudit audit, int size)
    {
        this.loop = loop;
        this.audit = audit;
        members = [.. Enumerable.Range(1, size).Select(node => (ulong)node)];
        Network = new SimulatedNetwork(loop, node => nodes.GetValueOrDefault(node));
        foreach (var member in members)
        {
            disks.Add(member, new SimulatedDisk(loop));
            Start(member);
        }
    }

    public SimulatedNetwork Network { get; }

    /// <summary>The running nodes.</summary>
    public IReadOnlyCollection<SimulatedNode> Nodes => nodes.Values;

    /// <summary>Returns a random node, or null if that node is down.</summary>
    public SimulatedNode? Any() => nodes.GetValueOrDefault(AnyMember());

    public ulong AnyMember() => members[loop.Random.Next(members.Length)];

    /// <summary>Returns the leader, or a random node if there is none.</summary>
    public ulong LeaderOrAny() => nodes.Values.FirstOrDefault(node => node.Raft.IsLeading)?.Process.NodeId ?? AnyMember();

    public SimulatedDisk DiskOf(ulong node) => disks[node];

    public SimulatedNode? Find(ulong node) => nodes.GetValueOrDefault(node);

    public void Start(ulong member)
    {
        if (!nodes.ContainsKey(member))
        {
            var node = new SimulatedNode(loop, Network, disks[member], member, members);
            node.Applied += audit.Applied;
            nodes.Add(member, node);
            node.Start();
        }
    }

    /// <summary>Stops a node gracefully. The answers that it sends while stopping are still delivered.</summary>
    public async Task StopAsync(ulong member, TimeSpan timeout)
    {
        if (nodes.TryGetValue(member, out var node))
        {
            _ = await Task.WhenAny(node.StopAsync(timeout), node.Process.Death);
            await loop.Delay(TimeSpan.FromMilliseconds(1));
            if (nodes.GetValueOrDefault(member) == node)
            {
                Kill(member);
            }
        }
    }

    public void Kill(ulong member)
    {
        if (nodes.Remove(member, out var node))
        {
            node.Kill();
        }
    }

    /// <summary>Ends all faults.</summary>
    public void Heal()
    {
        Network.Heal();
        foreach (var member in members)
        {
            Start(member);
            disks[member].StalledUntil = 0;
            nodes[member].Process.PausedUntil = 0;
        }
    }

    /// <summary>Cuts a node off, in the directions given.</summary>
    public void Cut(ulong member, bool incoming, bool outgoing)
    {
        foreach (var other in members.Where(other => other != member))
        {
            Network.SetCut(other, member, incoming);
            Network.SetCut(member, other, outgoing);
        }
    }
}
