using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>Strips requests down to the fields of the original specification.</summary>
internal static class SpecifiedFields
{
    public static RegisterWorkerRequest Of(RegisterWorkerRequest request) => new()
    {
        GrpcAddress = request.GrpcAddress,
        RaftAddress = request.RaftAddress,
        Capabilities = { request.Capabilities },
        Timestamp = request.Timestamp,
    };

    /// <summary>
    /// A basic worker can report a running shard only through a leader entry. If it knows no leader, it reports
    /// leader id 0.
    /// </summary>
    public static HeartbeatRequest Of(HeartbeatRequest heartbeat) => new()
    {
        WorkerId = heartbeat.WorkerId,
        Timestamp = heartbeat.Timestamp,
        ShardLeaderInfo =
        {
            heartbeat.ShardLeaderInfo,
            heartbeat.RunningShards.Except(heartbeat.ShardLeaderInfo.Select(view => view.ShardId)).Select(id => new ShardLeaderInfo { ShardId = id }),
        },
    };
}
