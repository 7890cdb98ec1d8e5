using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>A worker node of the database.</summary>
public sealed record Worker
{
    /// <summary>
    /// Its id, starting at 1. It is also its node id in every shard's group, and is permanently bound to its raft
    /// address.
    /// </summary>
    public required ulong Id { get; init; }

    /// <summary>host:port that gateways dial; may change when the worker registers again.</summary>
    public required string GrpcAddress { get; init; }

    /// <summary>host:port of its shard groups. Identifies the worker.</summary>
    public required string RaftAddress { get; init; }

    /// <summary>The capabilities that it announced, sorted ordinally without duplicates.</summary>
    public ImmutableArray<string> Capabilities { get; init; } = [];

    /// <summary>The resources of its machine.</summary>
    public WorkerResources Resources { get; init; } = new(0, 0, 0);

    /// <summary>Its failure domains.</summary>
    public WorkerLocation Location { get; init; } = new("", "", "");

    /// <summary>The random id of its data disk; empty when it announced none.</summary>
    public string DataIncarnation { get; init; } = "";

    /// <summary>Whether it has sent a heartbeat since it last started.</summary>
    public WorkerState State { get; init; }

    /// <summary>Whether it has sent a heartbeat within the unhealthy timeout, as of the leader's last check.</summary>
    public bool Healthy { get; init; }

    /// <summary>
    /// When it was marked down, by the cluster clock; otherwise 0. A worker is down if it was silent for too long or
    /// lost its disk.
    /// </summary>
    public long DownSinceUnixMs { get; init; }

    /// <summary>When its drain began, by the cluster clock; 0 if it is not draining.</summary>
    public long DrainingSinceUnixMs { get; init; }

    /// <summary>
    /// When its maintenance ends, by the cluster clock; 0 for none. Reset to 0 when it sends a heartbeat or is marked
    /// down after that time.
    /// </summary>
    public long MaintenanceUntilUnixMs { get; init; }

    /// <summary>
    /// When its id was retired because its disk was lost or replaced, by the cluster clock; otherwise 0. A retired
    /// worker no longer owns its raft address.
    /// </summary>
    public long RetiredSinceUnixMs { get; init; }

    /// <summary>When it last registered, by the cluster clock.</summary>
    public long RegisteredUnixMs { get; init; }

    /// <summary>
    /// The time of its last heartbeat, or of its first registration after that, by the cluster clock. For a worker
    /// without replicas, every registration counts.
    /// </summary>
    public long LastHeartbeatUnixMs { get; init; }

    /// <summary>The load that it last reported.</summary>
    public WorkerLoad Load { get; init; } = WorkerLoad.None;

    /// <summary>The vectors and smoothed query rates of its replicas, as last reported; ascending by shard.</summary>
    public ImmutableArray<ShardLoad> ShardLoads { get; init; } = [];

    /// <summary>
    /// The log indexes that its replicas have applied, ascending by shard, without unknown ones; null before its first heartbeat.
    /// </summary>
    [SinceLevel(FeatureLevels.CompleteCopies)]
    public ImmutableArray<ReplicaIndex>? Indexes { get; init; }

    /// <summary>
    /// The applied indexes from before its last restart, kept until it is clear whether its replicas missed more than their groups' logs
    /// still had; null otherwise.
    /// </summary>
    [SinceLevel(FeatureLevels.CompleteCopies)]
    public ImmutableArray<ReplicaIndex>? EarlierIndexes { get; init; }

    /// <summary>
    /// A deleted shard that stays in its list because it has no other shard; null for none. A worker ignores an empty
    /// list, and would keep all the shards of the previous one.
    /// </summary>
    [SinceLevel(FeatureLevels.NoEmptiedLists)]
    public Shard? LastShard { get; init; }

    /// <summary>The shards of which it must host a replica, ascending.</summary>
    public ImmutableSortedSet<ulong> Shards { get; init; } = [];

    /// <summary>Those of <see cref="Shards"/> whose collection was deleted, ascending.</summary>
    public ImmutableSortedSet<ulong> RetiringShards { get; init; } = [];

    /// <summary>The shards that a search-only worker reported as running, ascending; empty for other workers.</summary>
    public ImmutableSortedSet<ulong> Copies { get; init; } = [];

    /// <summary>Those of <see cref="Shards"/> that were not running at its last heartbeat, ascending.</summary>
    public ImmutableArray<StoppedShard> StoppedShards { get; init; } = [];

    /// <summary>
    /// When it last failed to start the shard of a move, by the cluster clock. Reset to 0 when a move succeeds.
    /// </summary>
    public long StartFailedUnixMs { get; init; }

    /// <summary>Those of <see cref="Shards"/> with a move in progress, ascending.</summary>
    public ImmutableSortedSet<ulong> MovingShards { get; init; } = [];

    /// <summary>
    /// A shard that the worker runs although it was never assigned to it; 0 for none. Its disk then holds data of
    /// another cluster or of a lost state. The worker gets no new replicas, and gets an empty list so that it deletes
    /// nothing.
    /// </summary>
    public ulong StrangeShardId { get; init; }

    /// <summary>
    /// True if its last heartbeat showed a newer state than this one; otherwise null. It then gets an empty list, and a
    /// second such worker freezes the cluster.
    /// </summary>
    [SinceLevel(FeatureLevels.ConfirmedFreezes)]
    public bool? ShowsLaterState { get; init; }

    /// <summary>Shards that it does not serve although it sends heartbeats, see <see cref="MarkHungReplicas"/>; null for none.</summary>
    [SinceLevel(FeatureLevels.HungReplicas)]
    public ImmutableSortedSet<ulong>? HungShards { get; init; }

    /// <summary>
    /// The cluster's revision at which the content of this worker's assignment list last changed. Equal revisions mean equal lists.
    /// </summary>
    public long AssignmentsRevision { get; init; }

    /// <summary>Which fields of the protocol it uses; null while it has reported too little to tell.</summary>
    [SinceLevel(FeatureLevels.BasicWorkers)]
    public WorkerProtocol? Protocol { get; init; }

    /// <summary>
    /// True from the end of its maintenance until its next heartbeat, otherwise null. It may still be stopped: a restart takes less time
    /// than the driver needs to notice silence.
    /// </summary>
    [SinceLevel(FeatureLevels.ReturnFromMaintenance)]
    public bool? UnheardSinceMaintenance { get; init; }

    /// <summary>Its recent restarts and silences; null if it has had none.</summary>
    [SinceLevel(FeatureLevels.ReturningWorkers)]
    public WorkerReturn? LastReturn { get; init; }

    /// <summary>True from when its disk reaches the high-water mark until its usage is below half of that; otherwise null.</summary>
    [SinceLevel(FeatureLevels.MendedPlacement)]
    public bool? DiskWasFull { get; init; }

    /// <summary>Whether it reports only what the original specification has, see <see cref="BasicWorkers"/>.</summary>
    [JsonIgnore]
    public bool IsBasic => Protocol == WorkerProtocol.Basic;

    /// <summary>Whether an operator may stop it at any moment, or may have done so unnoticed.</summary>
    [JsonIgnore]
    public bool MayBeStopped => IsInMaintenance || UnheardSinceMaintenance == true;

    /// <summary>Whether requests may be sent to it: alive, and heard from since it last started.</summary>
    [JsonIgnore]
    public bool IsServing => Healthy && State == WorkerState.Ready;

    /// <summary>Whether its replicas must be replaced, because it was silent for too long or lost its disk.</summary>
    [JsonIgnore]
    public bool IsDown => DownSinceUnixMs != 0;

    /// <summary>Whether its replicas are being moved off it. It serves them until they have left.</summary>
    [JsonIgnore]
    public bool IsDraining => DrainingSinceUnixMs != 0;

    /// <summary>Whether it is in maintenance: it keeps its replicas even while silent, and gets no new ones.</summary>
    [JsonIgnore]
    public bool IsInMaintenance => MaintenanceUntilUnixMs != 0;

    /// <summary>
    /// Whether it gets only empty lists, because it knows shards or epochs that this state does not. This keeps it from
    /// deleting data.
    /// </summary>
    [JsonIgnore]
    public bool IsHeldBack => StrangeShardId != 0 || ShowsLaterState == true;

    /// <summary>Whether its id is retired because its disk was lost or replaced.</summary>
    [JsonIgnore]
    public bool IsRetired => RetiredSinceUnixMs != 0;

    /// <summary>Whether it only serves searches: it copies every shard and never becomes a replica.</summary>
    [JsonIgnore]
    public bool IsSearchOnly => Capabilities.Contains(WorkerCapability.SearchOnly);

    /// <summary>Whether it sends and accepts snapshots that contain all vectors.</summary>
    [JsonIgnore]
    public bool HasFullSnapshots => Capabilities.Contains(WorkerCapability.FullSnapshots);

    /// <summary>Whether it has restarted too often to get replicas at the given time.</summary>
    public bool IsUnsteadyAt(long unixMs) => LastReturn?.UnsteadyUntilUnixMs > unixMs;

    /// <summary>How many vectors its replica of a shard holds; null when not reported.</summary>
    public long? CountVectors(ulong shardId) => IOfShard.Find(ShardLoads.AsSpan(), shardId)?.Vectors;

    /// <summary>Whether it does not serve a shard although it sends heartbeats.</summary>
    internal bool HangsOn(ulong shardId) => HungShards?.Contains(shardId) == true;

    /// <summary>Time of the first heartbeat at which a shard in its list was not running; 0 when the shard ran at the last one.</summary>
    public long StoppedSince(ulong shardId) => IOfShard.Find(StoppedShards.AsSpan(), shardId)?.SinceUnixMs ?? 0;

    /// <summary>
    /// Whether another version of this worker differs only in routine heartbeat data: the heartbeat time, the worker's
    /// load, and the loads and applied indexes of its replicas.
    /// </summary>
    public bool IsSameButForBeat(Worker other) => RenewedBy(other) == other;

    /// <summary>
    /// Copies the routine heartbeat data from another version of this worker, unless that version is older or from an
    /// earlier registration.
    /// </summary>
    public Worker WithBeatOf(Worker? heard) =>
        heard is not null && heard.RegisteredUnixMs == RegisteredUnixMs && heard.LastHeartbeatUnixMs >= LastHeartbeatUnixMs
            ? RenewedBy(heard)
            : this;

    private Worker RenewedBy(Worker other) => this with
    {
        LastHeartbeatUnixMs = other.LastHeartbeatUnixMs,
        Load = other.Load,
        ShardLoads = other.ShardLoads,
        Indexes = other.Indexes,
    };
}
