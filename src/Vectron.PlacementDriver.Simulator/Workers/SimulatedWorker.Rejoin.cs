using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// How a worker with <c>rejoin</c> returns to a shard: it erases its old copy, and joins under the listed node id.
/// Until then it keeps that copy, because the last shard of a drained worker never leaves its list.
/// </summary>
internal sealed partial class SimulatedWorker
{
    private ulong GetListedNodeId(Assignment assignment) => Profile.Rejoins ? assignment.NodeId ?? Id : Id;

    // A new replica starts before it is added. So an id that is among the replicas is not new, even if its log is gone.
    private bool IsToldToReturn(Assignment assignment, ulong idOfCopy)
    {
        var nodeId = GetListedNodeId(assignment);
        return nodeId > idOfCopy && !assignment.Replicas.Contains(nodeId);
    }

    // Returns false if the disk has had a higher id, or lacks the log of a member. The real worker then skips the shard.
    private bool TryAdoptNodeId(Assignment assignment, ulong nodeId)
    {
        var shardId = assignment.ShardId;
        var idOnDisk = disk.NodeIdsByShardId.GetValueOrDefault(shardId, Id);
        var returns = IsToldToReturn(assignment, idOnDisk);
        if (nodeId != idOnDisk && !returns)
        {
            return false;
        }

        if (returns && disk.Directories.ContainsKey(shardId))
        {
            DeleteReplica(shardId);
            unsentAcks.RemoveAll(ack => ack.ShardId == shardId);
        }

        groups.UseNodeId(shardId, nodeId);
        return true;
    }

    private void ReportNodeId(HeartbeatRequest heartbeat, ulong shardId, RunningReplica replica)
    {
        if (replica.NodeId != Id)
        {
            heartbeat.ShardNodes.Add(new ShardNodeInfo { ShardId = shardId, NodeId = replica.NodeId });
        }
    }
}
