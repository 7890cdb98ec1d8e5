namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>The catalogue of health checks. The state machine, the server and the command line compile it.</summary>
/// <remarks>
/// Declare a check below those that it explains. The compiler warns of any other order, so causes form no cycle.
/// </remarks>
internal static class Checks
{
    /// <summary>The name of <see cref="Limits"/>, which the public API has as a constant.</summary>
    public const string LimitsName = "limits";

    private static readonly OrderedDictionary<string, CheckDefinition> ByName = new(StringComparer.Ordinal);

    // Shards that lack replicas.
    public static readonly CheckDefinition ReplicationFactor = Add(new("replication-factor") { IsClusterWide = true });

    public static readonly CheckDefinition ShardsUnderReplicated = Add(new("shards-under-replicated")
    {
        Implies = [ReplicationFactor],
    });

    public static readonly CheckDefinition ShardsAtRisk = Add(new("shards-at-risk"));
    public static readonly CheckDefinition LastCopy = Add(new("last-copy") { IsUrgent = true });
    public static readonly CheckDefinition ShardsLeaderless = Add(new("shards-leaderless") { IsUrgent = true });

    public static readonly CheckDefinition ShardsNoMajority = Add(new("shards-no-majority")
    {
        Explains = [ShardsLeaderless, ShardsUnderReplicated],
        Implies = [ShardsLeaderless, ShardsUnderReplicated],
        IsUrgent = true,
    });

    private static readonly CheckDefinition[] MissingReplicas =
        [ShardsNoMajority, ShardsLeaderless, LastCopy, ShardsAtRisk, ShardsUnderReplicated, ReplicationFactor];

    // Other findings about shards and their copies.

    public static readonly CheckDefinition ReplicasRemoved = Add(new("replicas-removed")
    {
        Explains = MissingReplicas,
    });

    public static readonly CheckDefinition ReplicasOutsideGroup = Add(new("replicas-outside-group")
    {
        WarnsOfOutage = true,
    });

    public static readonly CheckDefinition CopiesMarked = Add(new("copies-marked")
    {
        Explains = [LastCopy, ShardsUnderReplicated],
    });

    public static readonly CheckDefinition Copies = Add(new("copies") { IsAboutSetup = true });
    public static readonly CheckDefinition CopiesDiffer = Add(new("copies-differ"));
    public static readonly CheckDefinition CopiesUnproven = Add(new("copies-unproven"));
    public static readonly CheckDefinition IndexPoor = Add(new("index-poor"));
    public static readonly CheckDefinition ReplicasBehind = Add(new("replicas-behind"));
    public static readonly CheckDefinition ShardsStarting = Add(new("shards-starting"));
    public static readonly CheckDefinition ShardsOverReplicated = Add(new("shards-over-replicated"));
    public static readonly CheckDefinition ShardsNeedWrite = Add(new("shards-need-write"));
    public static readonly CheckDefinition MovesNeedScrub = Add(new("moves-need-scrub"));
    public static readonly CheckDefinition ScrubDue = Add(new("scrub-due"));
    public static readonly CheckDefinition ScrubOverdue = Add(new("scrub-overdue"));
    public static readonly CheckDefinition TrustReplicas = Add(new("trust-replicas"));

    // Workers.

    private static readonly CheckDefinition[] RepairEffects = [.. MissingReplicas, ShardsNeedWrite];

    public static readonly CheckDefinition WorkerSuspect = Add(new("worker-suspect")
    {
        IsUrgent = true,
        WarnsOfOutage = true,
    });

    public static readonly CheckDefinition CommonCause = Add(new("common-cause")
    {
        Explains = RepairEffects,
        IsUrgent = true,
    });

    public static readonly CheckDefinition WorkerDown = Add(new("worker-down") { Explains = RepairEffects });
    public static readonly CheckDefinition WorkerRetired = Add(new("worker-retired") { Explains = RepairEffects });
    public static readonly CheckDefinition WorkerJoining = Add(new("worker-joining") { Explains = MissingReplicas });
    public static readonly CheckDefinition WorkerLater = Add(new("worker-later") { Explains = MissingReplicas });
    public static readonly CheckDefinition WorkerDisk = Add(new("worker-disk") { Explains = MissingReplicas });
    public static readonly CheckDefinition WorkerHung = Add(new("worker-hung") { Explains = MissingReplicas });
    public static readonly CheckDefinition ListTooLong = Add(new("list-too-long") { Explains = MissingReplicas });
    public static readonly CheckDefinition BasicWorkers = Add(new("basic-workers") { IsAboutSetup = true });
    public static readonly CheckDefinition WorkerUnknown = Add(new("worker-unknown"));
    public static readonly CheckDefinition WorkerIgnoresLists = Add(new("worker-ignores-lists"));
    public static readonly CheckDefinition WorkerSlow = Add(new("worker-slow"));
    public static readonly CheckDefinition WorkerChanged = Add(new("worker-changed"));
    public static readonly CheckDefinition WorkerCrowded = Add(new("worker-crowded"));
    public static readonly CheckDefinition WorkerDraining = Add(new("worker-draining"));
    public static readonly CheckDefinition WorkerDrained = Add(new("worker-drained"));
    public static readonly CheckDefinition DeletedShardFolders = Add(new("deleted-shard-folders"));
    public static readonly CheckDefinition SearchOnly = Add(new("search-only"));

    public static readonly CheckDefinition WorkerDiskFull = Add(new("worker-disk-full")
    {
        Explains = [ShardsLeaderless],
    });

    // The shortage of workers is left out, because a worker that restarts still counts as healthy.
    private static readonly CheckDefinition[] RestartEffects =
    [
        .. MissingReplicas.Except([ReplicationFactor]), ReplicasOutsideGroup, WorkerSuspect, CommonCause, WorkerDown,
        WorkerJoining,
    ];

    public static readonly CheckDefinition WorkerUnsteady = Add(new("worker-unsteady") { Explains = RestartEffects });

    public static readonly CheckDefinition WorkerDataMissing = Add(new("worker-data-missing")
    {
        Explains = [WorkerUnsteady, WorkerHung, .. RestartEffects],
        Precedence = 1,
    });

    // Placement and scheduling.
    public static readonly CheckDefinition Room = Add(new("room") { IsClusterWide = true, IsAboutSetup = true });
    public static readonly CheckDefinition HostSpread = Add(new("host-spread") { IsAboutSetup = true });
    public static readonly CheckDefinition RackSpread = Add(new("rack-spread"));
    public static readonly CheckDefinition ZoneSpread = Add(new("zone-spread"));
    public static readonly CheckDefinition ZoneLayout = Add(new("zone-layout"));
    public static readonly CheckDefinition LocationSpelling = Add(new("location-spelling") { IsAboutSetup = true });
    public static readonly CheckDefinition CollectionSpread = Add(new("collection-spread"));
    public static readonly CheckDefinition CollectionRules = Add(new("collection-rules"));
    public static readonly CheckDefinition RuleTooNarrow = Add(new("rule-too-narrow"));
    public static readonly CheckDefinition RuleUnknownName = Add(new("rule-unknown-name"));
    public static readonly CheckDefinition NoSpare = Add(new("no-spare"));
    public static readonly CheckDefinition BalancingWaits = Add(new("balancing-waits"));
    public static readonly CheckDefinition Paused = Add(new("paused"));
    public static readonly CheckDefinition Limits = Add(new(LimitsName));

    public static readonly CheckDefinition Frozen = Add(new("frozen")
    {
        Explains = MissingReplicas,
        IsClusterWide = true,
    });

    // A deliberate reset is reported for a day too, so a worker that fails meanwhile must keep its own advice.
    public static readonly CheckDefinition LostState = Add(new("lost-state")
    {
        Explains = [Frozen, WorkerLater, WorkerDisk, WorkerUnknown, ReplicationFactor, Room],
        IsClusterWide = true,
        Precedence = 1,
    });

    // The driver's nodes.
    public static readonly CheckDefinition NoAnswer = Add(new("no-answer") { IsClusterWide = true });
    public static readonly CheckDefinition Lag = Add(new("lag"));

    public static readonly CheckDefinition NodeRedundancy = Add(new("node-redundancy")
    {
        IsClusterWide = true,
        IsAboutSetup = true,
    });

    public static readonly CheckDefinition NodeCount = Add(new("node-count") { IsAboutSetup = true });
    public static readonly CheckDefinition NodeWaiting = Add(new("node-waiting") { Explains = [NodeRedundancy] });

    public static readonly CheckDefinition Leader = Add(new("leader")
    {
        Explains = [NodeWaiting],
        IsClusterWide = true,
    });

    private static readonly CheckDefinition[] MissingNodes = [NoAnswer, Leader, NodeWaiting, NodeRedundancy];

    public static readonly CheckDefinition NodeDown = Add(new("node-down") { Explains = MissingNodes });
    public static readonly CheckDefinition NodeDirectory = Add(new("node-directory") { Explains = MissingNodes });

    public static readonly CheckDefinition SecondCluster = Add(new("second-cluster")
    {
        Explains = [NodeDown, NodeDirectory, .. MissingNodes],
        IsClusterWide = true,
        Precedence = 2,
    });

    private static readonly CheckDefinition[] SlowNodes = [NoAnswer, Leader, NodeDown, NodeWaiting, Lag];

    public static readonly CheckDefinition NodeOverloaded = Add(new("node-overloaded") { Explains = SlowNodes });
    public static readonly CheckDefinition DiskSlow = Add(new("disk-slow") { Explains = SlowNodes });
    public static readonly CheckDefinition Disk = Add(new("disk"));
    public static readonly CheckDefinition Clock = Add(new("clock"));
    public static readonly CheckDefinition Noticed = Add(new("noticed"));
    public static readonly CheckDefinition Advertised = Add(new("advertised"));
    public static readonly CheckDefinition NodeSettings = Add(new("node-settings"));
    public static readonly CheckDefinition BackupFolder = Add(new("backup-folder"));
    public static readonly CheckDefinition Version = Add(new("version"));
    public static readonly CheckDefinition FeatureLevel = Add(new("feature-level"));
    public static readonly CheckDefinition HealthUnknown = Add(new("health-unknown"));

    // Credentials of nodes and clients.
    private static readonly CheckDefinition[] SilentWorkers = [CommonCause, WorkerDown, WorkerSuspect];

    public static readonly CheckDefinition Certificate = Add(new("certificate")
    {
        Explains = [.. SilentWorkers, .. MissingNodes],
    });

    public static readonly CheckDefinition ClientRefused = Add(new("client-refused")
    {
        Explains = SilentWorkers,
        WarnsOfOutage = true,
    });

    // What 'doctor --probe' finds. It comes first, because these calls have really failed.
    public static readonly CheckDefinition ProbeUnreachable = Add(new("probe-unreachable") { Precedence = 3 });
    public static readonly CheckDefinition ProbeEpoch = Add(new("probe-epoch") { Precedence = 3 });
    public static readonly CheckDefinition ProbeClock = Add(new("probe-clock") { Precedence = 3 });

    public static readonly CheckDefinition ProbeRead = Add(new("probe-read")
    {
        Explains = [WorkerHung, .. SilentWorkers],
        Precedence = 3,
    });

    /// <summary>All checks, in the order of their declaration.</summary>
    public static IReadOnlyCollection<CheckDefinition> All => ByName.Values;

    /// <summary>Looks up a check. One that only a later release has explains nothing.</summary>
    public static CheckDefinition Named(string name) => ByName.GetValueOrDefault(name) ?? new CheckDefinition(name);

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
