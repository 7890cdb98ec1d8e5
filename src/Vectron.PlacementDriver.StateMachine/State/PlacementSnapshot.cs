using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// The whole state of the cluster after one log entry. Immutable: a reader that takes one reference sees a consistent
/// state.
/// </summary>
public sealed record PlacementSnapshot : IPlacementState
{
    /// <summary>The state of a cluster that has applied nothing.</summary>
    public static PlacementSnapshot Empty { get; } = new();

    /// <summary>The index of the last applied log entry that had commands; 0 before the first.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>Increases by one with every command that changed something.</summary>
    public long Revision { get; init; }

    /// <summary>
    /// The cluster clock: the latest leader timestamp of any applied entry, in Unix milliseconds. Never runs backwards.
    /// </summary>
    public long ClockUnixMs { get; init; }

    /// <summary>
    /// When the driver's current leader wrote its first entry; 0 if this node does not know. It is not stored and may
    /// differ between nodes, so only explanations may read it.
    /// </summary>
    public long LeaderSinceUnixMs { get; init; }

    /// <summary>The feature level that all nodes of the cluster support. See <see cref="FeatureLevels"/>.</summary>
    public int FeatureLevel { get; init; } = FeatureLevels.First;

    /// <summary>The identity of the cluster; null until its first command has been applied.</summary>
    public ClusterIdentity? Identity { get; init; }

    /// <summary>The settings that affect placement decisions.</summary>
    public ClusterSettings Settings { get; init; } = ClusterSettings.Default;

    /// <summary>The most recent changes to the settings, oldest first.</summary>
    public ImmutableList<SettingsRevision> SettingsHistory { get; init; } = [];

    /// <summary>The registered nodes of the placement driver, by node id.</summary>
    public ImmutableSortedDictionary<ulong, Peer> Peers { get; init; } = ImmutableSortedDictionary<ulong, Peer>.Empty;

    /// <summary>Workers by id.</summary>
    public IdDictionary<Worker> Workers
    {
        get;
        init
        {
            Troubles = Troubles.After(value.FindChangesSince(field));
            field = value;
        }
    } = new();

    /// <inheritdoc cref="State.Troubles"/>
    internal Troubles Troubles { get; private init; } = new(WorkerIds: [], ShardIds: []);

    /// <summary>Forgotten, removed and retired workers, by id. They are no longer listed, but keep their ids.</summary>
    public ImmutableSortedDictionary<ulong, AbsentWorker> AbsentWorkers { get; init; } =
        ImmutableSortedDictionary<ulong, AbsentWorker>.Empty;

    /// <summary>
    /// Worker ids by Raft address, in ordinal order. Absent workers are included, except for retired workers, which no
    /// longer own an address.
    /// </summary>
    public ImmutableSortedDictionary<string, ulong> WorkerIdsByRaftAddress { get; init; } =
        ImmutableSortedDictionary.Create<string, ulong>(StringComparer.Ordinal);

    /// <summary>Ids of the search-only workers. Their assignment lists contain every shard.</summary>
    public ImmutableSortedSet<ulong> SearchOnlyWorkerIds { get; init; } = [];

    /// <summary>Collections by name, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, Collection> Collections { get; init; } =
        ImmutableSortedDictionary.Create<string, Collection>(StringComparer.Ordinal);

    /// <summary>Shards by id. The shards of a deleted collection stay until their workers have released them.</summary>
    public IdDictionary<Shard> Shards
    {
        get;
        init
        {
            Troubles = Troubles.After(value.FindChangesSince(field));
            field = value;
        }
    } = new();

    /// <summary>Rerankers by id.</summary>
    public ImmutableSortedDictionary<ulong, Reranker> Rerankers { get; init; } =
        ImmutableSortedDictionary<ulong, Reranker>.Empty;

    /// <summary>Reranker ids by gRPC address, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, ulong> RerankerIdsByGrpcAddress { get; init; } =
        ImmutableSortedDictionary.Create<string, ulong>(StringComparer.Ordinal);

    /// <summary>The kinds of scheduling that operators paused, ordered by kind.</summary>
    public ImmutableArray<SchedulingPause> Pauses { get; init; } = [];

    /// <summary>The members of all pools but the default one, by Raft address in any letter case.</summary>
    public ImmutableSortedDictionary<string, PoolMember> PoolMembers { get; init; } = PoolMember.None;

    /// <summary>The revoked names, in ordinal order; null for none.</summary>
    public ImmutableArray<Revocation>? Revocations { get; init; }

    /// <summary>The most recent events.</summary>
    public HistoryLedger History { get; init; } = HistoryLedger.Empty;

    /// <summary>
    /// The most recent outages and changes by callers, which the driver's moves cannot push out. Empty below feature
    /// level 13.
    /// </summary>
    public HistoryLedger LastingHistory { get; init; } = HistoryLedger.Empty;

    /// <summary>The recorded outages that have not ended, by collection. No decision reads them.</summary>
    public ImmutableSortedDictionary<string, CollectionOutage> OpenOutages { get; init; } =
        ImmutableSortedDictionary.Create<string, CollectionOutage>(StringComparer.Ordinal);

    /// <summary>Set while the cluster is frozen because its state may be outdated.</summary>
    public ClusterFreeze? Freeze { get; init; }

    /// <summary>The backup that is being received for a restore; null for none.</summary>
    public IncomingBackup? IncomingBackup { get; init; }

    /// <summary>
    /// Shard ids that this cluster has skipped, ascending. Another state may have used them, such as the one that went
    /// on after a restored backup, so they are not treated as deleted. A worker that runs such a shard keeps its data
    /// until an operator discards the shard. The ids below <see cref="FirstShardId"/> are never discarded.
    /// </summary>
    public ImmutableArray<IdRange> SkippedShardIds { get; init; } = [];

    /// <summary>
    /// Worker ids that this state has not assigned, but that unregistered workers are already using. Sorted ascending;
    /// null for none. New workers never get these ids.
    /// </summary>
    public ImmutableArray<ulong>? ReservedWorkerIds { get; init; }

    /// <summary>What suggests that this cluster has taken the place of a lost state; null if nothing does.</summary>
    internal LostStateSigns? LostStateSigns { get; init; }

    /// <summary>Set by the first collection of a new cluster, and cleared when ids are skipped.</summary>
    internal FirstDay? FirstDay { get; init; }

    /// <summary>The ids that the cluster must skip before it creates the next shard; null for none.</summary>
    internal NewerBackupIds? NewerBackupIds { get; init; }

    /// <summary>
    /// The id that the cluster chose with its first collection. No shard of this cluster has a lower one. Null before
    /// that, and in imported and older clusters, which count from 1.
    /// </summary>
    public ulong? FirstShardId { get; init; }

    /// <summary>Ids of the shards with a move in progress, ascending.</summary>
    public ImmutableSortedSet<ulong> MovingShards { get; init; } = [];

    /// <summary>
    /// Ids of the active shards whose replica count differs from their replication factor, ascending.
    /// </summary>
    public ImmutableSortedSet<ulong> MisreplicatedShards { get; init; } = [];

    /// <summary>Ids of the active shards that have never had a leader, ascending.</summary>
    public ImmutableSortedSet<ulong> NeverLedShards { get; init; } = [];

    /// <summary>Ids of the active shards that have a marked replica or a repair on record, ascending.</summary>
    public ImmutableSortedSet<ulong> DamagedShards { get; init; } = [];

    /// <inheritdoc cref="Copies.OutvotedCopies"/>
    internal Copies.OutvotedCopies OutvotedCopies { get; init; } = Copies.OutvotedCopies.None;

    /// <summary>The number of former hosts in all shards. It follows from the shards, and is not stored.</summary>
    public long FormerHostCount { get; init; }

    /// <summary>The sizes of the lists that clients fetch. They follow from the records, and are not stored.</summary>
    internal ListSizes ListSizes { get; init; }

    /// <inheritdoc cref="Assignments.AssignmentBytes"/>
    internal AssignmentBytes AssignmentBytes { get; init; } = AssignmentBytes.None;

    /// <summary>The id of the next new worker.</summary>
    public ulong NextWorkerId { get; init; } = 1;

    /// <summary>The id of the next new shard.</summary>
    public ulong NextShardId { get; init; } = 1;

    /// <summary>The id of the next new reranker.</summary>
    public ulong NextRerankerId { get; init; } = 1;

    /// <summary>Splits and merges in progress, by the id of their first origin shard.</summary>
    public ImmutableSortedDictionary<ulong, ShardReshape> Reshapes { get; init; } =
        ImmutableSortedDictionary<ulong, ShardReshape>.Empty;

    /// <summary>Increases whenever the assignments of any worker change. Never decreases.</summary>
    public ulong AssignmentsEpoch { get; init; } = 1;

    /// <summary>Outcomes of recent writes by idempotency key.</summary>
    public IdempotencyLedger Idempotency { get; init; } = IdempotencyLedger.Empty;

    /// <summary>
    /// Whether the leader may schedule this kind of change now. False if this kind is paused or the cluster is frozen.
    /// </summary>
    public bool MaySchedule(SchedulingKind kind)
    {
        if (Freeze is not null)
        {
            return false;
        }

        foreach (var pause in Pauses)
        {
            if (pause.Kind == kind || (pause.Kind, kind) is (SchedulingKind.Repair, SchedulingKind.CopyRepair))
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc/>
    IEnumerable<Worker> IPlacementState.AllWorkers => Workers.Values;

    int IPlacementState.ShardCount => Shards.Count;

    /// <inheritdoc/>
    public Worker? FindWorker(ulong id) => Workers.GetValueOrDefault(id);

    /// <inheritdoc/>
    public string? FindRaftAddress(ulong workerId) =>
        (FindWorker(workerId) ?? AbsentWorkers.GetValueOrDefault(workerId)?.Worker)?.RaftAddress;

    /// <inheritdoc/>
    public long GetSearchOnlyListBytes() => AssignmentBytes.OfSearchOnly;

    /// <inheritdoc/>
    public long GetListBytes(ulong workerId) => AssignmentBytes.ByWorker.GetValueOrDefault(workerId);

    /// <inheritdoc/>
    public Shard? FindShard(ulong id) => Shards.GetValueOrDefault(id);

    /// <inheritdoc/>
    public Collection? FindCollection(string name) => Collections.GetValueOrDefault(name);
}
