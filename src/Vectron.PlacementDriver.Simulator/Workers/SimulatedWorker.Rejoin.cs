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

    // Returns false if the disk has had a higher id. The real worker then skips the shard.
    private bool TryAdoptNodeId(ulong shardId, ulong nodeId)
    {
        var idOnDisk = disk.NodeIdsByShardId.GetValueOrDefault(shardId, Id);
        if (nodeId < idOnDisk)
        {
            return false;
        }

        if (nodeId > idOnDisk && disk.Directories.ContainsKey(shardId))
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
