using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>
/// Settings that the state machine's decisions depend on. They are part of the replicated state. A node's start-up
/// settings only provide the initial values when the cluster is created.
/// </summary>
public sealed record ClusterSettings
{
    /// <summary>The values of an uninitialized state. Old logs replay with them, so they never change.</summary>
    public static ClusterSettings Default { get; } = new();

    /// <summary>
    /// The values that a new cluster gets. A collection has one shard, because Vectron's gateway searches only one
    /// unless it is told otherwise.
    /// </summary>
    public static ClusterSettings OfNewCluster { get; } = new() { ShardsPerCollection = 1 };

    /// <summary>Number of shards in a new collection, 1 to 4,096.</summary>
    public int ShardsPerCollection { get; init; } = 16;

    /// <summary>Number of replicas of each new shard: odd, 1 to 7.</summary>
    public int ReplicationFactor { get; init; } = 3;

    /// <summary>
    /// How long a worker must be silent before it counts as unhealthy, in milliseconds; 1,000 to 3,600,000.
    /// </summary>
    public long UnhealthyAfterMs { get; init; } = 30_000;

    /// <summary>
    /// How long a worker must be silent before it counts as down and its replicas are replaced, in milliseconds; 1,000
    /// to 86,400,000. A worker is never down before it is unhealthy: see <see cref="EffectiveDownAfterMs"/>.
    /// </summary>
    public long DownAfterMs { get; init; } = 600_000;

    /// <summary>
    /// How long a reranker, or a worker without replicas, must be silent before it is no longer listed, in
    /// milliseconds; 1,000 to 2,592,000,000. A worker is never forgotten before it is down: see
    /// <see cref="EffectiveForgottenAfterMs"/>.
    /// </summary>
    public long ForgottenAfterMs { get; init; } = 86_400_000;

    /// <summary>How long a worker must be silent before it counts as down, in milliseconds.</summary>
    internal long EffectiveDownAfterMs => Math.Max(DownAfterMs, UnhealthyAfterMs);

    /// <summary>How long a worker or reranker must be silent before it is forgotten, in milliseconds.</summary>
    internal long EffectiveForgottenAfterMs => Math.Max(ForgottenAfterMs, EffectiveDownAfterMs);

    /// <summary>
    /// Maximum number of workers, 1 to 1,000,000. The same limit applies separately to rerankers. If the limit is
    /// raised above the default, the <see cref="Answers.AnswerLimit"/> for their lists grows in proportion.
    /// </summary>
    public int MaxWorkers { get; init; } = 30_000;

    /// <summary>
    /// Maximum number of collections, 1 to 1,000,000. If this is raised above the default, the
    /// <see cref="Answers.AnswerLimit"/> for their list grows in proportion.
    /// </summary>
    public int MaxCollections { get; init; } = 20_000;

    /// <summary>
    /// Maximum number of shards, 1 to 10,000,000. The shards of a deleted collection count towards this limit until the
    /// workers have released them.
    /// </summary>
    public int MaxShards { get; init; } = 1_000_000;

    /// <summary>How long an idempotency key is remembered, in milliseconds; 1,000 to 86,400,000.</summary>
    public long IdempotencyKeptMs { get; init; } = 600_000;

    /// <summary>Maximum number of stored idempotency keys, 1 to 1,000,000. The oldest are evicted first.</summary>
    public int IdempotencyKeptKeys { get; init; } = 100_000;

    /// <summary>Maximum number of history entries, 1 to 100,000. The oldest are evicted first.</summary>
    public int HistoryKept { get; init; } = 10_000;

    /// <summary>Maximum number of moves that have yet to finish their copies, 1 to 100,000.</summary>
    public int MaxMoves { get; init; } = 256;

    /// <summary>Maximum number of concurrent copies from or to one live worker, 1 to 1,000.</summary>
    public int MaxMovesPerWorker { get; init; } = 8;

    /// <summary>
    /// Maximum number of new voters in one answer to a leader, 1 to 16; see <see cref="Moves.NewVoterLimit"/>. The
    /// raise to <see cref="Level13.CopyLimits"/> stores another default.
    /// </summary>
    public int MaxMovesPerLeader { get; init; } = 2;

    /// <summary>
    /// Maximum number of concurrent copies into one zone, 1 to 100,000. Workers without a zone count as one zone.
    /// </summary>
    public int MaxMovesPerZone { get; init; } = 128;

    /// <summary>
    /// The initial timeout for each phase of a move, in milliseconds, 1,000 to 3,600,000. The timeout doubles with each
    /// retry.
    /// </summary>
    public long MovePatienceMs { get; init; } = 60_000;

    /// <summary>
    /// If no member reports progress, a new replica counts as caught up after it has been a running member for this
    /// long. In milliseconds, 1,000 to 3,600,000.
    /// </summary>
    public long CatchUpWaitMs { get; init; } = 30_000;

    /// <summary>
    /// Used instead of <see cref="CatchUpWaitMs"/> if another member reports a log index but the new replica does not.
    /// The new replica then counts as caught up once the shard has been idle for this long. In milliseconds, 1,000 to
    /// 86,400,000. This is needed because a replica that received all its data in a snapshot reports no log index until
    /// the next write.
    /// </summary>
    public long CatchUpIdleMs { get; init; } = 300_000;

    /// <summary>Disk usage at which a worker gets no more replicas, in thousandths of a percent, 1,000 to 100,000.</summary>
    public int DiskHighWaterMilliPercent { get; init; } = 85_000;

    /// <summary>
    /// How far a worker may exceed its share of the reported load before replicas or leaders move away from it, in
    /// percent, 5 to 10,000. A move's target may exceed its share by only half of this tolerance, which prevents
    /// oscillation.
    /// </summary>
    public int LoadTolerancePercent { get; init; } = 25;

    /// <summary>The query rate at which a shard counts as hot, in percent of the mean of all shards, 150 to 100,000.</summary>
    public int HotShardPercent { get; init; } = 400;

    /// <summary>Number of vectors above which a shard is split, 0 to 10,000,000,000; 0 for no limit.</summary>
    public long SplitVectors { get; init; }

    /// <summary>Vector data size in MiB above which a shard is split, 0 to 16,777,216; 0 for no limit.</summary>
    public long SplitMebibytes { get; init; }

    /// <summary>Queries per second above which a shard is split, 0 to 1,000,000; 0 for no limit.</summary>
    public long SplitQueriesPerSecond { get; init; }

    /// <summary>
    /// Two neighbouring shards are merged if together they hold at most this many vectors, 0 to 10,000,000,000; 0
    /// disables merges. A merged shard must not exceed half of any split limit.
    /// </summary>
    public long MergeVectors { get; init; }

    /// <summary>Maximum number of concurrent splits and merges, 1 to 1,000.</summary>
    public int MaxReshapes { get; init; } = 4;

    /// <summary>
    /// How long a new shard may spend copying data before its split or merge is aborted, in milliseconds, 10,000 to 604,800,000.
    /// </summary>
    public long ReshapePatienceMs { get; init; } = 3_600_000;

    /// <summary>
    /// 1 if an operator has declared that all current and future replicas are complete; null means 0.
    /// </summary>
    [SinceLevel(Level2.CompleteCopies)]
    public long? TrustReplicas { get; init; }

    /// <summary>1 if an operator has declared that every gateway searches all shards; null means 0.</summary>
    [SinceLevel(Level13.GuardedSplits)]
    public long? GatewaysFanOut { get; init; }

    /// <summary>1 if balancing must leave each shard a spare worker for repairs; null means 0.</summary>
    [SinceLevel(Level3.LastSpareWorker)]
    public long? ReserveSpareWorker { get; init; }

    /// <summary>
    /// How long a worker must have been in the cluster before automatic balancing uses it as a shard's last spare worker,
    /// in milliseconds, 0 to 2,592,000,000; null means <see cref="Scheduling.NewWorkerWait.DefaultMs"/>.
    /// </summary>
    [SinceLevel(Level4.PatientPlanning)]
    public long? NewcomerWaitMs { get; init; }

    /// <summary>
    /// How long a worker must be silent before it is suspect, in milliseconds; 1,000 to 86,400,000. Null means
    /// <see cref="DefaultSuspectAfterMs"/>.
    /// </summary>
    [SinceLevel(Level4.SuspectWorkers)]
    public long? SuspectAfterMs { get; init; }

    /// <summary>
    /// How long a move's source is out of the routes before it leaves its group, in milliseconds; 0 to 600,000. Null means
    /// <see cref="Moves.RouteGrace.DefaultMs"/>.
    /// </summary>
    [SinceLevel(Level5.Participation)]
    public long? RouteGraceMs { get; init; }

    /// <summary>
    /// The default of <see cref="SuspectAfterMs"/>: 11 s, which is two heartbeat intervals plus a second, or a third of
    /// <see cref="UnhealthyAfterMs"/> if that is longer.
    /// </summary>
    internal long DefaultSuspectAfterMs => Math.Max(11_000, UnhealthyAfterMs / 3);

    /// <summary>Whether all replicas are assumed to be complete.</summary>
    internal bool TrustsReplicas => TrustReplicas == 1;

    /// <summary>Whether any split limit is set.</summary>
    internal bool HasSplitLimit => SplitVectors != 0 || SplitMebibytes != 0 || SplitQueriesPerSecond != 0;

    /// <summary>How long a worker must be silent before it is suspect, in milliseconds.</summary>
    public long GetSuspectAfterMs() => SuspectAfterMs ?? DefaultSuspectAfterMs;
}
