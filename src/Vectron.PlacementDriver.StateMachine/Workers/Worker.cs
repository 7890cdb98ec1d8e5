using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>A worker node of the database.</summary>
/// <remarks>
/// This file has the stored properties. Those with <c>[SinceLevel]</c> are null while unset, so such flags are true or
/// null.
/// </remarks>
public sealed partial record Worker
{
    private readonly ShardIdSet shards = ShardIdSet.Empty;

    // Scans ask for these capabilities once per replica, so they are looked up only when they are set.
    private readonly bool isSearchOnly;
    private readonly bool hasFullSnapshots;
    private readonly bool announcesRejoin;

    /// <summary>
    /// The worker's id, starting at 1. The id is permanently bound to the worker's Raft address, and is also its
    /// node id in each Raft group, unless <see cref="Shard.Nodes"/> has another.
    /// </summary>
    public required ulong Id { get; init; }

    /// <summary>The host:port that gateways connect to. It may change when the worker registers again.</summary>
    public required string GrpcAddress { get; init; }

    /// <summary>The host:port on which the worker's Raft groups listen. It identifies the worker.</summary>
    public required string RaftAddress { get; init; }

    /// <summary>The capabilities that the worker announced, sorted ordinally without duplicates.</summary>
    public ImmutableArray<string> Capabilities
    {
        get;
        init
        {
            field = value;
            isSearchOnly = value.AsSpan().Contains(WorkerCapability.SearchOnly);
            hasFullSnapshots = value.AsSpan().Contains(WorkerCapability.FullSnapshots);
            announcesRejoin = value.AsSpan().Contains(WorkerCapability.Rejoin);
        }
    } = [];

    /// <summary>The resources of the worker's machine.</summary>
    public WorkerResources Resources { get; init; } = new(CpuCores: 0, MemoryBytes: 0, DiskBytes: 0);

    /// <summary>The worker's failure domains.</summary>
    public WorkerLocation Location
    {
        get;

        // Workers at the same location share one instance, which makes scans faster.
        init => field = value?.Deduplicate()!;
    } = new(Rack: "", Zone: "", Region: "");

    /// <summary>The random id of the worker's data disk; empty if the worker did not report one.</summary>
    public string DataIncarnation { get; init; } = "";

    /// <summary>Ready if the worker has sent a heartbeat since it last started; otherwise Joining.</summary>
    public WorkerState State { get; init; }

    /// <summary>
    /// Whether the worker has sent a heartbeat within the unhealthy timeout, as of the leader's last check.
    /// </summary>
    public bool Healthy { get; init; }

    /// <summary>
    /// When the worker was marked down, by the cluster clock; 0 if it is not down. A worker is down if it was silent
    /// for too long or lost its disk.
    /// </summary>
    public long DownSinceUnixMs { get; init; }

    /// <summary>When the worker's drain began, by the cluster clock; 0 if it is not draining.</summary>
    public long DrainingSinceUnixMs { get; init; }

    /// <summary>
    /// When the worker's maintenance ends, by the cluster clock; 0 for none. After that time, the next heartbeat resets
    /// the value to 0, and so does marking the worker down.
    /// </summary>
    public long MaintenanceUntilUnixMs { get; init; }

    /// <summary>
    /// When the worker's id was retired, by the cluster clock; 0 if it is not retired. An id is retired when the
    /// worker's disk is lost or replaced. A retired worker no longer owns its Raft address.
    /// </summary>
    public long RetiredSinceUnixMs { get; init; }

    /// <summary>When the worker last registered, by the cluster clock.</summary>
    public long RegisteredUnixMs { get; init; }

    /// <summary>
    /// The time of the worker's last heartbeat, by the cluster clock. A registration counts as a heartbeat too,
    /// except from a worker with replicas that is still Joining: a crash loop must not keep resetting its timeout.
    /// </summary>
    public long LastHeartbeatUnixMs { get; init; }

    /// <summary>The load that the worker last reported.</summary>
    public WorkerLoad Load { get; init; } = WorkerLoad.None;

    /// <summary>
    /// The vector counts and smoothed query rates of the worker's replicas, as last reported; ascending by shard.
    /// </summary>
    public ImmutableArray<ShardLoad> ShardLoads { get; init; } = [];

    /// <summary>
    /// The log indexes that the worker's replicas have applied, ascending by shard. Unknown indexes are omitted. Null
    /// before the first heartbeat.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public ImmutableArray<ReplicaIndex>? Indexes { get; init; }

    /// <summary>
    /// The applied log indexes from before the worker's last restart. They are kept until the driver knows whether the
    /// replicas can catch up from their groups' logs. Used only below <see cref="Level5.CopyReasons"/>.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public ImmutableArray<ReplicaIndex>? EarlierIndexes { get; init; }

    /// <summary>
    /// A deleted shard that stays in the worker's assignment list so that the list is not empty; null for none. This is
    /// needed because a worker ignores an empty list, and would keep all the shards of its previous list.
    /// </summary>
    [SinceLevel(Level2.NonEmptyAssignmentLists)]
    public Shard? LastShard { get; init; }

    /// <summary>The shards for which the worker must host a replica, ascending.</summary>
    public ImmutableSortedSet<ulong> Shards
    {
        get => shards.Tree;
        init => shards = ReferenceEquals(value, shards.Tree) ? shards : new ShardIdSet(value);
    }

    /// <summary>Adds new shards to <see cref="Shards"/>.</summary>
    internal ulong[] NewShardIds
    {
        init => shards = shards.AddNew(value);
    }

    /// <summary>The <see cref="Shards"/> whose collection was deleted, ascending.</summary>
    public ImmutableSortedSet<ulong> RetiringShards { get; init; } = [];

    /// <summary>The shards that a search-only worker reported as running, ascending; empty for other workers.</summary>
    public ImmutableSortedSet<ulong> Copies { get; init; } = [];

    /// <summary>The <see cref="Shards"/> that were not running at the last heartbeat, ascending.</summary>
    public ImmutableArray<StoppedShard> StoppedShards { get; init; } = [];

    /// <summary>
    /// When the worker, as the target of a move, last failed to start the new replica. Uses the cluster clock.
    /// Reset to 0 when a move to this worker succeeds.
    /// </summary>
    public long StartFailedUnixMs { get; init; }

    /// <summary>The <see cref="Shards"/> with a move in progress, ascending.</summary>
    public ImmutableSortedSet<ulong> MovingShards { get; init; } = [];

    /// <summary>
    /// The id of a shard that is running on the worker but was never assigned to it; 0 for none. Such a shard means
    /// that the worker's data is from another cluster, or is newer than the backup that the driver was restored from.
    /// The worker gets no new replicas, and gets an empty assignment list so that it deletes nothing.
    /// </summary>
    public ulong StrangeShardId { get; init; }

    /// <summary>
    /// True if the worker's last heartbeat showed a state newer than the driver's; otherwise null. The worker then gets
    /// an empty assignment list. If a second worker also reports a newer state, the cluster is frozen.
    /// </summary>
    [SinceLevel(Level2.ConfirmedFreezes)]
    public bool? ShowsLaterState { get; init; }

    /// <summary>
    /// The shards whose replicas on this worker do not respond, even though the worker still sends heartbeats; null for
    /// none. See <see cref="MarkHungReplicas"/>.
    /// </summary>
    [SinceLevel(Level2.HungReplicas)]
    public ImmutableSortedSet<ulong>? HungShards { get; init; }

    /// <summary>
    /// The state revision at which this worker's assignment list last changed. As long as this value stays the same, so
    /// does the list.
    /// </summary>
    public long AssignmentsRevision { get; init; }

    /// <summary>Which fields of the protocol the worker uses; null until this is known from its heartbeats.</summary>
    [SinceLevel(Level3.BasicWorkers)]
    public WorkerProtocol? Protocol { get; init; }

    /// <summary>
    /// True from the end of the worker's maintenance until its next heartbeat, otherwise null. The worker may still be
    /// offline during that time, because the driver does not notice a short silence.
    /// </summary>
    [SinceLevel(Level3.ReturnFromMaintenance)]
    public bool? UnheardSinceMaintenance { get; init; }

    /// <summary>The worker's recent restarts and periods of silence; null if it has had none.</summary>
    [SinceLevel(Level3.ReturningWorkers)]
    public WorkerRestartHistory? LastReturn { get; init; }

    /// <summary>
    /// True from when the disk usage reaches the high-water mark until it falls below half of it; otherwise null.
    /// Meanwhile, balancing gives the worker at most one replica at a time.
    /// </summary>
    [SinceLevel(Level3.PlacementFixes)]
    public bool? DiskWasFull { get; init; }

    /// <summary>The replicas that have left the worker's full disk without freeing space yet; null for none.</summary>
    [SinceLevel(Level13.DiskReliefs)]
    public DiskRelief? DiskRelief { get; init; }

    /// <summary>
    /// When the worker first registered. For a while after that, some balancing moves to the worker must wait (see
    /// <see cref="Scheduling.NewWorkerWait"/>). Null if the time was not recorded, or if the wait was ended early.
    /// </summary>
    [SinceLevel(Level4.PatientPlanning)]
    public long? JoinedUnixMs { get; init; }

    /// <summary>The last change of the worker's location or size; null for none.</summary>
    [SinceLevel(Level4.PatientPlanning)]
    public WorkerChange? LastChange { get; init; }

    /// <summary>
    /// True from <see cref="MarkWorkersSuspect"/> until the worker's next heartbeat, otherwise null. It stays true if
    /// the worker goes silent, so decisions ask <see cref="IsSuspect"/> instead.
    /// </summary>
    [SinceLevel(Level4.SuspectWorkers)]
    public bool? Suspected { get; init; }

    /// <summary>
    /// True if a scrub has found a sample complete on this search-only worker since it last started; otherwise null.
    /// Below <see cref="Level12.CheckedSearchCopies"/>, the result of the scrub does not matter.
    /// </summary>
    [SinceLevel(Level4.ScrubRecords)]
    public bool? WasScrubbed { get; init; }

    /// <summary>
    /// The worker's own timestamp of its last heartbeat, if that showed a replica with an index but without a leader;
    /// otherwise null.
    /// </summary>
    [SinceLevel(Level12.CutOffFollowers)]
    public long? LeaderlessReportUnixSeconds { get; init; }

    /// <summary>The folders that deleted shards may have left on the worker's disk; null for none.</summary>
    [SinceLevel(Level5.PromptDeletion)]
    public LeftFolders? LeftFolders { get; init; }

    /// <summary>The replicas that were far behind at the last heartbeat, ascending by shard; null for none.</summary>
    [SinceLevel(Level8.LaggingReplicas)]
    public ImmutableArray<LagRecord>? Lags { get; init; }

    /// <summary>A shard that the worker runs at a lower epoch than its assignment list has; null for none.</summary>
    [SinceLevel(Level8.IgnoredLists)]
    public OutdatedEpoch? OutdatedEpoch { get; init; }

    /// <summary>
    /// True from when a worker with written replicas stops announcing <see cref="WorkerCapability.HasData"/>, or is
    /// refused with another disk, until one of its replicas names a leader; otherwise null.
    /// See <see cref="MissingData"/>.
    /// </summary>
    [SinceLevel(Level10.MissingData)]
    public bool? ReturnedWithoutData { get; init; }

    /// <summary>True if a new <c>data_incarnation</c> last set <see cref="ReturnedWithoutData"/>; else null.</summary>
    [SinceLevel(Level13.GuardedIncarnations)]
    public bool? ReturnedWithOtherDisk { get; init; }

    /// <summary>
    /// The shards in <see cref="Indexes"/> for which the last heartbeat had no index, ascending. Null while that is
    /// unknown: before the first heartbeat of the worker's process.
    /// </summary>
    [SinceLevel(Level10.IndexedSnapshots)]
    public ImmutableArray<ulong>? UnreportedIndexes { get; init; }

    /// <summary>
    /// True once the worker has hosted a shard that has <see cref="Shard.Nodes"/>; otherwise null. It spares the
    /// heartbeats of all other workers the search for such shards.
    /// </summary>
    [SinceLevel(Level12.Rejoins)]
    public bool? SeesNodeIds { get; init; }

    /// <summary>The revision of the last event that may have affected the worker's copies; null for none.</summary>
    [SinceLevel(Level13.DecidingFields)]
    public long? EventRevision { get; init; }

    /// <summary>The revision at which an operator last confirmed the worker's copies; null for never.</summary>
    [SinceLevel(Level13.DecidingFields)]
    public long? ConfirmedRevision { get; init; }

    /// <summary>True while the worker drains, if its id is to be retired once it is empty; otherwise null.</summary>
    [SinceLevel(Level13.Decommissions)]
    public bool? IsDecommissioning { get; init; }

    /// <summary>The pool of the worker's address; null for the default pool, and for a search-only worker.</summary>
    [SinceLevel(Level14.Pools)]
    public string? Pool { get; init; }
}
