using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>Reduces requests to the fields that the specification has.</summary>
internal static class SpecifiedFields
{
    public static RegisterWorkerRequest Of(RegisterWorkerRequest request) => new()
    {
        GrpcAddress = request.GrpcAddress,
        RaftAddress = request.RaftAddress,
        Capabilities = { request.Capabilities },
        Timestamp = request.Timestamp,
    };

    /// <summary>The only way to report a running shard is to name its leader, or 0.</summary>
    public static HeartbeatRequest Of(HeartbeatRequest beat) => new()
    {
        WorkerId = beat.WorkerId,
        Timestamp = beat.Timestamp,
        ShardLeaderInfo =
        {
            beat.ShardLeaderInfo,
            beat.RunningShards.Except(beat.ShardLeaderInfo.Select(view => view.ShardId)).Select(id => new ShardLeaderInfo { ShardId = id }),
        },
    };
}
