using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A worker as described by its own calls to the driver.</summary>
internal sealed class ObservedWorker(ulong id, string grpcAddress, string raftAddress, bool searchOnly)
{
    /// <summary>The silence after which every driver must consider a worker dead: 30 s, and another 30 s under a new leader.</summary>
    public static readonly TimeSpan DeadAfter = TimeSpan.FromSeconds(65);

    /// <summary>The silence within which no driver may consider a worker dead.</summary>
    public static readonly TimeSpan AliveWithin = TimeSpan.FromSeconds(25);

    /// <summary>The id that the driver assigned.</summary>
    public ulong Id { get; } = id;

    /// <summary>As last registered.</summary>
    public string GrpcAddress { get; set; } = grpcAddress;

    /// <summary>As registered.</summary>
    public string RaftAddress { get; } = raftAddress;

    /// <summary>Registered with the capability <c>search_only</c>.</summary>
    public bool SearchOnly { get; } = searchOnly;

    /// <summary>When its last heartbeat was acknowledged; null before the first.</summary>
    public TimeSpan? LastBeat { get; set; }

    /// <summary>Every shard that the driver ever listed for it.</summary>
    public HashSet<ulong> EverAssigned { get; } = [];

    /// <summary>The shards in its last non-empty assignment list.</summary>
    public Dictionary<ulong, Assignment> LastList { get; } = [];

    /// <summary>
    /// Whether it reported a shard or an epoch that this driver never assigned to it, which must come from another driver.
    /// </summary>
    public bool Foreign { get; set; }

    /// <summary>
    /// Whether a heartbeat reports a running shard that was never listed for it. A worker of the specification reports a
    /// shard by naming its leader.
    /// </summary>
    public bool ReportsUnassigned(HeartbeatRequest beat) =>
        !EverAssigned.IsSupersetOf(beat.RunningShards.Count > 0 ? beat.RunningShards : beat.ShardLeaderInfo.Select(view => view.ShardId));
}
