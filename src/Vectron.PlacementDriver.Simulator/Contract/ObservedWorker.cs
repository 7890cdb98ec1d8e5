using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A worker as described by its own calls to the driver.</summary>
internal sealed class ObservedWorker(ulong id, string grpcAddress, string raftAddress, bool isSearchOnly)
{
    /// <summary>The id that the driver assigned.</summary>
    public ulong Id { get; } = id;

    /// <summary>The gRPC address from the latest registration.</summary>
    public string GrpcAddress { get; set; } = grpcAddress;

    /// <summary>The Raft address from the registration.</summary>
    public string RaftAddress { get; } = raftAddress;

    /// <summary>Whether the worker registered with the capability <c>search_only</c>.</summary>
    public bool IsSearchOnly { get; } = isSearchOnly;

    /// <summary>Whether the latest registration announced both <c>rejoin</c> and <c>full_snapshots</c>.</summary>
    public bool Rejoins { get; set; }

    /// <summary>When the worker's last heartbeat was acknowledged; null before the first heartbeat.</summary>
    public TimeSpan? LastHeartbeatAt { get; set; }

    /// <summary>Every shard that has ever been in the worker's assignment list.</summary>
    public HashSet<ulong> EverAssignedShardIds { get; } = [];

    /// <summary>The shards in the worker's last non-empty assignment list.</summary>
    public Dictionary<ulong, Assignment> LastAssignments { get; } = [];

    /// <summary>
    /// Whether the worker reported a shard or epoch that this driver never assigned to it. Such state must come from
    /// another driver.
    /// </summary>
    public bool HasForeignState { get; set; }

    /// <summary>
    /// The shards that a heartbeat reports as running. A basic worker does not report those, so its leader reports are
    /// used instead.
    /// </summary>
    public static IEnumerable<ulong> GetReportedShardIds(HeartbeatRequest heartbeat) =>
        heartbeat.RunningShards.Count > 0
            ? heartbeat.RunningShards
            : heartbeat.ShardLeaderInfo.Select(report => report.ShardId);

    /// <summary>Whether a heartbeat reports a running shard that was never assigned to the worker.</summary>
    public bool ReportsUnassignedShard(HeartbeatRequest heartbeat) =>
        !EverAssignedShardIds.IsSupersetOf(GetReportedShardIds(heartbeat));
}
