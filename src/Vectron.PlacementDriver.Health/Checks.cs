using static Vectron.PlacementDriver.Health.ClientImpact;

namespace Vectron.PlacementDriver.Health;

/// <summary>The catalogue of health checks. docs/reference/health.md explains each of them.</summary>
/// <remarks>
/// Declare a check below those that it explains. The compiler warns of any other order, so causes form no cycle.
/// </remarks>
public static class Checks
{
    /// <summary>The name of <see cref="Limits"/>, which the public API has as a constant.</summary>
    public const string LimitsName = "limits";

    private static readonly OrderedDictionary<string, CheckDefinition> ByName = new(StringComparer.Ordinal);

    // What 'doctor --probe' finds comes first, because these calls have really failed. Only its cause precedes it.
    // Its other checks are causes too, so they are declared below what they explain.

    public static readonly CheckDefinition ProbeUnreachable = Add(new("probe-unreachable", CanFailCalls)
    {
        Precedence = 3,
    });

    public static readonly CheckDefinition ProbeEpoch = Add(new("probe-epoch", CanFailCalls) { Precedence = 3 });
    public static readonly CheckDefinition ProbeClock = Add(new("probe-clock", CanFailCalls) { Precedence = 3 });

    // Shards that lack replicas.

    public static readonly CheckDefinition ReplicationFactor = Add(new("replication-factor", CanFailCalls)
    {
        IsClusterWide = true,
    });

    public static readonly CheckDefinition ShardsUnderReplicated = Add(new("shards-under-replicated", Harmless)
    {
        Implies = [ReplicationFactor],
    });

    public static readonly CheckDefinition ShardsAtRisk = Add(new("shards-at-risk", Harmless));
    public static readonly CheckDefinition LastCopy = Add(new("last-copy", CanFailCalls) { IsUrgent = true });

    public static readonly CheckDefinition ShardsLeaderless = Add(new("shards-leaderless", CanFailCalls)
    {
        IsUrgent = true,
    });

    public static readonly CheckDefinition ShardsNoMajority = Add(new("shards-no-majority", CanFailCalls)
    {
        Explains = [ShardsLeaderless, ShardsUnderReplicated],
        Implies = [ShardsLeaderless, ShardsUnderReplicated],
        IsUrgent = true,
    });

    private static readonly CheckDefinition[] MissingReplicas =
        [ShardsNoMajority, ShardsLeaderless, LastCopy, ShardsAtRisk, ShardsUnderReplicated, ReplicationFactor];

    // Other findings about shards and their copies.
    public static readonly CheckDefinition Copies = Add(new("copies", Harmless) { IsAboutSetup = true });
    public static readonly CheckDefinition CopiesDiffer = Add(new("copies-differ", CanFailCalls));
    public static readonly CheckDefinition CountsDiffer = Add(new("counts-differ", CanFailCalls));
    public static readonly CheckDefinition CountsWrong = Add(new("counts-wrong", Harmless));
    public static readonly CheckDefinition CopiesWithoutSplit = Add(new("copies-without-split", CanFailCalls));
    public static readonly CheckDefinition CopiesRepairing = Add(new("copies-repairing", Harmless));
    public static readonly CheckDefinition CopiesUnproven = Add(new("copies-unproven", Harmless));
    public static readonly CheckDefinition ShardsEmpty = Add(new("shards-empty", CanFailCalls));
    public static readonly CheckDefinition ShardsStarting = Add(new("shards-starting", CanFailCalls));
    public static readonly CheckDefinition ShardsOverReplicated = Add(new("shards-over-replicated", Harmless));
    public static readonly CheckDefinition ShardsLarge = Add(new("shards-large", Harmless));
    public static readonly CheckDefinition SplitRequested = Add(new("split-requested", Harmless));
    public static readonly CheckDefinition ShardsNeedWrite = Add(new("shards-need-write", Harmless));
    public static readonly CheckDefinition MovesNeedScrub = Add(new("moves-need-scrub", Harmless));
    public static readonly CheckDefinition ScrubDue = Add(new("scrub-due", Harmless));
    public static readonly CheckDefinition ScrubOverdue = Add(new("scrub-overdue", Harmless));
    public static readonly CheckDefinition TrustReplicas = Add(new("trust-replicas", Harmless));

    public static readonly CheckDefinition IndexPoor = Add(new("index-poor", CanFailCalls)
    {
        Explains = [ShardsEmpty],
    });

    public static readonly CheckDefinition ReplicasBehind = Add(new("replicas-behind", CanFailCalls)
    {
        Explains = [LastCopy, ShardsUnderReplicated],
    });

    public static readonly CheckDefinition CopiesMarked = Add(new("copies-marked", CanFailCalls)
    {
        Explains = [LastCopy, ShardsUnderReplicated],
    });

    // Workers.
    public static readonly CheckDefinition BasicWorkers = Add(new("basic-workers", Harmless) { IsAboutSetup = true });
    public static readonly CheckDefinition WorkerSlow = Add(new("worker-slow", Harmless));
    public static readonly CheckDefinition WorkerChanged = Add(new("worker-changed", Harmless));
    public static readonly CheckDefinition WorkerCrowded = Add(new("worker-crowded", CanFailCalls));
    public static readonly CheckDefinition WorkerDraining = Add(new("worker-draining", Harmless));
    public static readonly CheckDefinition WorkerDrained = Add(new("worker-drained", Harmless));
    public static readonly CheckDefinition DeletedShardFolders = Add(new("deleted-shard-folders", Harmless));
    public static readonly CheckDefinition SearchOnly = Add(new("search-only", CanFailCalls));

    // A worker that gets no assignment lists starts no shards and learns no epochs.
    private static readonly CheckDefinition[] MissedLists = [.. MissingReplicas, ProbeEpoch];
    private static readonly CheckDefinition[] SilenceEffects = [.. MissedLists, ShardsNeedWrite, ProbeUnreachable];

    public static readonly CheckDefinition WorkerSuspect = Add(new("worker-suspect", WarnsOfOutage)
    {
        Explains = [ShardsLeaderless, ProbeUnreachable],
        IsUrgent = true,
    });

    public static readonly CheckDefinition CommonCause = Add(new("common-cause", CanFailCalls)
    {
        Explains = SilenceEffects,
        IsUrgent = true,
    });

    public static readonly CheckDefinition WorkerDown = Add(new("worker-down", CanFailCalls)
    {
        Explains = SilenceEffects,
    });

    public static readonly CheckDefinition ProbeRunning = Add(new("probe-running", CanFailCalls)
    {
        Explains = [CommonCause, WorkerDown, WorkerSuspect],
    });

    private static readonly CheckDefinition[] SilentWorkers = [CommonCause, WorkerDown, WorkerSuspect, ProbeRunning];

    public static readonly CheckDefinition WorkerRetired = Add(new("worker-retired", CanFailCalls)
    {
        Explains = [.. MissingReplicas, ShardsNeedWrite],
    });

    public static readonly CheckDefinition WorkerJoining = Add(new("worker-joining", CanFailCalls)
    {
        Explains = [.. MissedLists, ProbeUnreachable],
    });

    public static readonly CheckDefinition WorkerUnknown = Add(new("worker-unknown", CanFailCalls)
    {
        Explains = [ReplicationFactor],
    });

    public static readonly CheckDefinition WorkerIgnoresLists = Add(new("worker-ignores-lists", CanFailCalls)
    {
        Explains = [ProbeEpoch],
    });

    public static readonly CheckDefinition WorkerLater = Add(new("worker-later", CanFailCalls)
    {
        Explains = [.. MissedLists, WorkerIgnoresLists],
    });

    public static readonly CheckDefinition WorkerDisk = Add(new("worker-disk", CanFailCalls)
    {
        Explains = [.. MissedLists, WorkerIgnoresLists],
    });

    public static readonly CheckDefinition ListTooLong = Add(new("list-too-long", CanFailCalls)
    {
        Explains = MissedLists,
    });

    public static readonly CheckDefinition WorkerHung = Add(new("worker-hung", CanFailCalls)
    {
        Explains = [.. MissingReplicas, ReplicasBehind, WorkerSlow],
    });

    public static readonly CheckDefinition ProbeRead = Add(new("probe-read", CanFailCalls)
    {
        Explains = [WorkerHung, ReplicasBehind, .. SilentWorkers],
        Overrules = [WorkerHung, .. SilentWorkers],
        Precedence = 3,
    });

    public static readonly CheckDefinition ReplicasRemoved = Add(new("replicas-removed", CanFailCalls)
    {
        Explains = [.. MissingReplicas, ProbeRead],
    });

    public static readonly CheckDefinition ReplicasOutsideGroup = Add(new("replicas-outside-group", WarnsOfOutage)
    {
        Explains = [ProbeRead],
    });

    // The shortage of workers is left out, because a worker that restarts still counts as healthy.
    private static readonly CheckDefinition[] RestartEffects =
    [
        .. MissedLists.Except([ReplicationFactor]), .. SilentWorkers, ReplicasOutsideGroup, WorkerJoining,
        ProbeUnreachable, ProbeRead,
    ];

    public static readonly CheckDefinition WorkerUnsteady = Add(new("worker-unsteady", CanFailCalls)
    {
        Explains = RestartEffects,
    });

    public static readonly CheckDefinition WorkerDiskFull = Add(new("worker-disk-full", CanFailCalls)
    {
        Explains = [ShardsLeaderless, WorkerUnsteady, WorkerHung, WorkerDown, WorkerSuspect, ProbeRunning, ProbeRead],
    });

    public static readonly CheckDefinition WorkerDataMissing = Add(new("worker-data-missing", CanFailCalls)
    {
        Explains = [WorkerUnsteady, WorkerHung, .. RestartEffects],
        Precedence = 1,
    });

    // Placement and scheduling.
    public static readonly CheckDefinition HostSpread = Add(new("host-spread", Harmless) { IsAboutSetup = true });
    public static readonly CheckDefinition RackSpread = Add(new("rack-spread", Harmless));
    public static readonly CheckDefinition ZoneSpread = Add(new("zone-spread", Harmless));
    public static readonly CheckDefinition ZoneLayout = Add(new("zone-layout", Harmless));
    public static readonly CheckDefinition CollectionSpread = Add(new("collection-spread", Harmless));
    public static readonly CheckDefinition CollectionRules = Add(new("collection-rules", Harmless));
    public static readonly CheckDefinition RuleTooNarrow = Add(new("rule-too-narrow", CanFailCalls));
    public static readonly CheckDefinition RuleUnknownName = Add(new("rule-unknown-name", Harmless));
    public static readonly CheckDefinition NoSpare = Add(new("no-spare", Harmless));
    public static readonly CheckDefinition BalancingWaits = Add(new("balancing-waits", Harmless));
    public static readonly CheckDefinition Paused = Add(new("paused", Harmless));
    public static readonly CheckDefinition Limits = Add(new(LimitsName, CanFailCalls));

    public static readonly CheckDefinition LocationSpelling = Add(new("location-spelling", Harmless)
    {
        IsAboutSetup = true,
    });

    public static readonly CheckDefinition PoolMembers = Add(new("pool-members", Harmless));

    public static readonly CheckDefinition Room = Add(new("room", Harmless)
    {
        IsClusterWide = true,
        IsAboutSetup = true,
    });

    public static readonly CheckDefinition Frozen = Add(new("frozen", CanFailCalls)
    {
        Explains = MissedLists,
        IsClusterWide = true,
    });

    // A deliberate reset is reported for a day too, so a worker that fails meanwhile must keep its own advice.
    public static readonly CheckDefinition LostState = Add(new("lost-state", CanFailCalls)
    {
        Explains = [Frozen, WorkerLater, WorkerDisk, WorkerUnknown, ReplicationFactor, Room],
        IsClusterWide = true,
        Precedence = 1,
    });

    // The driver's nodes.
    public static readonly CheckDefinition NoAnswer = Add(new("no-answer", CanFailCalls) { IsClusterWide = true });
    public static readonly CheckDefinition Lag = Add(new("lag", CanFailCalls));
    public static readonly CheckDefinition NodeCount = Add(new("node-count", Harmless) { IsAboutSetup = true });

    public static readonly CheckDefinition NodeRedundancy = Add(new("node-redundancy", Harmless)
    {
        IsClusterWide = true,
        IsAboutSetup = true,
    });

    public static readonly CheckDefinition NodeWaiting = Add(new("node-waiting", CanFailCalls)
    {
        Explains = [NodeRedundancy],
    });

    public static readonly CheckDefinition Leader = Add(new("leader", CanFailCalls)
    {
        Explains = [NodeWaiting],
        IsClusterWide = true,
    });

    private static readonly CheckDefinition[] MissingNodes = [NoAnswer, Leader, NodeWaiting, NodeRedundancy];

    public static readonly CheckDefinition NodeDown = Add(new("node-down", CanFailCalls) { Explains = MissingNodes });

    public static readonly CheckDefinition ProbeRaftPort = Add(new("probe-raft-port", CanFailCalls)
    {
        Explains = [NodeDown],
        Overrules = [NodeDown],
    });

    public static readonly CheckDefinition NodeDirectory = Add(new("node-directory", CanFailCalls)
    {
        Explains = MissingNodes,
    });

    public static readonly CheckDefinition SecondCluster = Add(new("second-cluster", CanFailCalls)
    {
        Explains = [NodeDown, ProbeRaftPort, NodeDirectory, .. MissingNodes],
        IsClusterWide = true,
        Precedence = 2,
    });

    public static readonly CheckDefinition ClientLimited = Add(new("client-limited", WarnsOfOutage)
    {
        Explains = SilentWorkers,
    });

    private static readonly CheckDefinition[] SlowNodes =
        [NoAnswer, Leader, NodeDown, ProbeRaftPort, NodeWaiting, Lag, ClientLimited];

    public static readonly CheckDefinition NodeOverloaded = Add(new("node-overloaded", CanFailCalls)
    {
        Explains = SlowNodes,
    });

    public static readonly CheckDefinition DiskSlow = Add(new("disk-slow", CanFailCalls) { Explains = SlowNodes });
    public static readonly CheckDefinition Disk = Add(new("disk", Harmless));
    public static readonly CheckDefinition Clock = Add(new("clock", CanFailCalls));
    public static readonly CheckDefinition Noticed = Add(new("noticed", CanFailCalls));
    public static readonly CheckDefinition NodeSettings = Add(new("node-settings", Harmless));
    public static readonly CheckDefinition BackupFolder = Add(new("backup-folder", Harmless));
    public static readonly CheckDefinition Version = Add(new("version", Harmless));
    public static readonly CheckDefinition FeatureLevel = Add(new("feature-level", Harmless));

    public static readonly CheckDefinition Advertised = Add(new("advertised", CanFailCalls)
    {
        Explains = [ShardsLeaderless, ReplicasOutsideGroup, ProbeUnreachable, ProbeEpoch, ProbeRead],
    });

    // Credentials of nodes and clients.
    public static readonly CheckDefinition Certificate = Add(new("certificate", CanFailCalls)
    {
        Explains = [.. SilentWorkers, .. MissingNodes],
    });

    public static readonly CheckDefinition ClientRefused = Add(new("client-refused", WarnsOfOutage)
    {
        Explains = [.. SilentWorkers, ReplicationFactor],
    });

    /// <summary>All checks, in the order of their declaration.</summary>
    internal static IReadOnlyCollection<CheckDefinition> All => ByName.Values;

    /// <summary>Looks up a check. One that only a later release has explains nothing.</summary>
    internal static CheckDefinition Named(string name) => ByName.GetValueOrDefault(name) ?? new CheckDefinition(name);

    private static CheckDefinition Add(CheckDefinition check)
    {
        ByName.Add(check.Name, check);
        return check;
    }

    /// <summary>The checks of <c>verify</c>. They do not count towards the cluster's health.</summary>
    public static class Verify
    {
        public static readonly CheckDefinition NodeSilent = new("node-silent");
        public static readonly CheckDefinition NodesDiffer = new("nodes-differ");
        public static readonly CheckDefinition KeyRanges = new("keys");
        public static readonly CheckDefinition Replicas = new("replicas");

        // The health check of the same name is about the driver's leader.
        public static readonly CheckDefinition ShardLeader = new("leader");
    }
}
