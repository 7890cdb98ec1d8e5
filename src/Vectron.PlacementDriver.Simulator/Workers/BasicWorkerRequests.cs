using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// Converts requests to the form that a basic worker sends, which has only the fields of the original specification.
/// </summary>
internal static class BasicWorkerRequests
{
    public static RegisterWorkerRequest From(RegisterWorkerRequest request) => new()
    {
        GrpcAddress = request.GrpcAddress,
        RaftAddress = request.RaftAddress,
        Capabilities = { request.Capabilities },
        Timestamp = request.Timestamp,
    };

    /// <summary>
    /// Converts a heartbeat. A basic worker can report that it runs a shard only by listing the shard in
    /// <c>ShardLeaderInfo</c>. If it does not know the shard's leader, it reports leader id 0.
    /// </summary>
    public static HeartbeatRequest From(HeartbeatRequest heartbeat)
    {
        var basicHeartbeat = new HeartbeatRequest
        {
            WorkerId = heartbeat.WorkerId,
            Timestamp = heartbeat.Timestamp,
            ShardLeaderInfo = { heartbeat.ShardLeaderInfo },
        };
        var listedShardIds = heartbeat.ShardLeaderInfo.Select(leaderInfo => leaderInfo.ShardId);
        foreach (var shardId in heartbeat.RunningShards.Except(listedShardIds))
        {
            basicHeartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shardId, LeaderId = 0 });
        }

        return basicHeartbeat;
    }
}
