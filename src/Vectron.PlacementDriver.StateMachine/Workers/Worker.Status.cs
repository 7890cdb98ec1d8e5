using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers;

// What follows from the stored properties.
public sealed partial record Worker
{
    /// <summary>
    /// Whether the worker sends only the fields of the original specification. See <see cref="BasicWorkers"/>.
    /// </summary>
    [JsonIgnore]
    public bool IsBasic => Protocol == WorkerProtocol.Basic;

    /// <summary>
    /// Whether an operator may stop the worker at any moment, or may already have stopped it without the driver
    /// noticing.
    /// </summary>
    [JsonIgnore]
    public bool MayBeStoppedForMaintenance => IsInMaintenance || UnheardSinceMaintenance == true;

    /// <summary>
    /// Whether the worker can take requests: it is healthy, and has sent a heartbeat since it last started.
    /// </summary>
    [JsonIgnore]
    public bool IsServing => Healthy && State == WorkerState.Ready;

    /// <summary>
    /// Whether the worker still counts as serving, but has probably crashed. Its replicas still count as live, but
    /// routes avoid them and membership changes do not rely on them.
    /// </summary>
    [JsonIgnore]
    public bool IsSuspect => Suspected == true && IsServing;

    /// <summary>
    /// Whether the worker's replicas must be replaced, because it was silent for too long or lost its disk.
    /// </summary>
    [JsonIgnore]
    public bool IsDown => DownSinceUnixMs != 0;

    /// <summary>
    /// Whether replicas are being moved off the worker. The worker serves each replica until that replica has moved.
    /// </summary>
    [JsonIgnore]
    public bool IsDraining => DrainingSinceUnixMs != 0;

    /// <summary>Whether the worker is draining, and has no replica left.</summary>
    [JsonIgnore]
    public bool IsDrained => IsDraining && Shards.IsEmpty;

    /// <summary>
    /// Whether the worker is in maintenance: it keeps its replicas even while silent, and gets no new ones.
    /// </summary>
    [JsonIgnore]
    public bool IsInMaintenance => MaintenanceUntilUnixMs != 0;

    /// <summary>
    /// Whether the worker gets only empty assignment lists, because it reports shards or epochs that the driver does
    /// not know. Workers ignore an empty list, so the worker deletes no data.
    /// </summary>
    [JsonIgnore]
    public bool AreAssignmentsWithheld => StrangeShardId != 0 || ShowsLaterState == true;

    /// <summary>Whether the worker's id is retired because its disk was lost or replaced.</summary>
    [JsonIgnore]
    public bool IsRetired => RetiredSinceUnixMs != 0;

    /// <summary>Whether the worker only serves searches: it copies every shard and never becomes a replica.</summary>
    [JsonIgnore]
    public bool IsSearchOnly => isSearchOnly;

    /// <summary>The name of the worker's pool, as people see it; empty for a search-only worker.</summary>
    [JsonIgnore]
    public string ShownPool => IsSearchOnly ? "" : PoolName.Of(Pool);

    /// <summary>Whether the worker can hold replicas, and is not known to be leaving.</summary>
    internal bool IsStayingHost => !IsSearchOnly && !IsDown && !IsDraining;

    /// <summary>Whether the worker sends and accepts snapshots that contain all vectors.</summary>
    [JsonIgnore]
    public bool HasFullSnapshots => hasFullSnapshots;

    /// <summary>Whether the worker can erase its copy of a shard, and get a complete one under a new node id.</summary>
    internal bool SupportsRejoin => announcesRejoin && hasFullSnapshots;

    /// <summary>Whether the worker knows members without a vote.</summary>
    internal bool SupportsLearners => Capabilities.Contains(WorkerCapability.Learner);

    /// <summary>Whether some of the worker's replicas do not respond, although it sends heartbeats.</summary>
    [JsonIgnore]
    public bool HasHungReplicas => HungShards is not null;

    /// <summary>
    /// Whether the worker has restarted, and the driver does not know yet which writes it missed. Only feature levels
    /// below <see cref="Level5.CopyReasons"/> record this.
    /// </summary>
    [JsonIgnore]
    public bool HasJustRestarted => EarlierIndexes is not null;

    /// <summary>The <see cref="Shards"/> as an array, for code that reads all of them.</summary>
    [JsonIgnore]
    public ImmutableArray<ulong> ShardIds => shards.Ascending;

    /// <summary>How many of its shards the worker's last heartbeat lacked.</summary>
    internal int StoppedShardCount => StoppedShards.Length;

    /// <summary>Whether a shard is among the <see cref="ShardIds"/>.</summary>
    internal bool Hosts(ulong shardId) => ShardIds.AsSpan().BinarySearch(shardId) >= 0;

    /// <summary>Whether, at the given time, the worker gets no new replicas because it keeps restarting.</summary>
    public bool IsUnstableAt(long unixMs) => LastReturn is not null && unixMs < LastReturn.UnsteadyUntilUnixMs;

    /// <summary>How many vectors the worker's replica of a shard holds; null when not reported.</summary>
    public long? CountVectors(ulong shardId) => IShardKeyed.Find(ShardLoads.AsSpan(), shardId)?.Vectors;

    /// <summary>The <see cref="HungShards"/>, with an empty set in place of null.</summary>
    public ImmutableSortedSet<ulong> GetHungShardIds() => HungShards ?? [];

    /// <summary>
    /// Returns the time at which the given assigned shard was first missing from the running shards in the worker's
    /// heartbeats; 0 if the last heartbeat reported the shard as running.
    /// </summary>
    public long GetStoppedSinceUnixMs(ulong shardId) =>
        IShardKeyed.Find(StoppedShards.AsSpan(), shardId)?.SinceUnixMs ?? 0;

    /// <summary>A shard's entry in <see cref="Lags"/>; null for none.</summary>
    internal LagRecord? FindLag(ulong shardId) => Lags is { } lags ? IShardKeyed.Find(lags.AsSpan(), shardId) : null;
}
