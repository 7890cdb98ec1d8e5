namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Tracks the node id of each worker's copy. To the group, each node id is a replica of its own.</summary>
internal sealed partial class ShardGroup
{
    private readonly Dictionary<ulong, ulong> nodeIdsByWorkerId = [];

    /// <summary>The node id under which a worker last started its copy.</summary>
    public ulong GetNodeId(ulong workerId) => nodeIdsByWorkerId.GetValueOrDefault(workerId, workerId);

    /// <summary>Records that a worker starts its copy under a node id.</summary>
    public void UseNodeId(ulong nodeId) => nodeIdsByWorkerId[NodeIds.GetWorkerId(nodeId)] = nodeId;

    private bool HasWorkerLeftBefore(ulong nodeId) =>
        formerMemberIds.Any(formerId => NodeIds.GetWorkerId(formerId) == NodeIds.GetWorkerId(nodeId));
}
