namespace Vectron.PlacementDriver.StateMachine.Shards;

// Relates worker ids, which the state uses, to the node ids of the shard's Raft group.
public sealed partial record Shard
{
    /// <summary>Whether a worker's replica, or its last one, has another id than the worker's.</summary>
    public bool HasOwnNodeId(ulong workerId) => FindNode(workerId) is not null;

    /// <summary>The node id of a worker's replica, or of its last one. The id 0 stays 0.</summary>
    internal ulong GetNodeId(ulong workerId) => FindNode(workerId)?.Id ?? workerId;

    /// <summary>A worker's entry in <see cref="Nodes"/>; null for none.</summary>
    internal ReplicaNode? FindNode(ulong workerId)
    {
        foreach (var node in Nodes ?? [])
        {
            if (node.WorkerId == workerId)
            {
                return node;
            }
        }

        return null;
    }

    /// <summary>Returns the shard with this entry in place of the worker's former one.</summary>
    internal Shard WithNode(ReplicaNode node)
    {
        var others = (Nodes ?? []).Where(other => other.WorkerId != node.WorkerId);
        return this with { Nodes = [.. others.Append(node).OrderBy(each => each.WorkerId)] };
    }
}
