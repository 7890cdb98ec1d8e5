namespace Vectron.PlacementDriver.Domain.Upgrades;

/// <summary>
/// The feature level is one number in the replicated state that says what all members of a cluster support. Changed decisions,
/// new commands and new properties of persisted types take effect at a certain level, so that all nodes switch at the same log entry.
/// </summary>
/// <remarks>
/// <para>
/// The leader raises the level with <see cref="RaiseFeatureLevel"/> once every member supports the next one. Until then, nothing
/// of the new level may appear in log entries, snapshots, forwarded proposals or outcomes: older nodes reject properties that they
/// do not know. The level is also the format version of these documents, so an older node stops with a clear message.
/// </para>
/// <para>
/// A change uses the level after the newest released one, gets a constant here, and checks
/// <c>state.FeatureLevel >= FeatureLevels.Name</c>. <c>docs/changing-decisions.md</c> shows each step.
/// </para>
/// </remarks>
public static class FeatureLevels
{
    /// <summary>The level of commit 646f625, the first release, and of every new cluster until its leader raises it.</summary>
    public const int First = 1;

    /// <summary>
    /// Messages in the state are codes with arguments instead of sentences, and the hash that nodes compare leaves them out.
    /// </summary>
    public const int CodedMessages = 2;

    /// <summary>
    /// A replica that may hold the only complete copy is replaced only by a replica that is proven complete.
    /// </summary>
    public const int CompleteCopies = 2;

    /// <summary>
    /// A removed member's id cannot rejoin a shard's group, but a new worker at the same address can.
    /// </summary>
    public const int FormerMembersById = 2;

    /// <summary>
    /// A single caller cannot freeze the cluster, and a shard's members are adopted only from a leader that its
    /// replicas confirm.
    /// </summary>
    public const int ConfirmedFreezes = 2;

    /// <summary>When all of a worker's shards are deleted at once, one stays in its assignment list, because workers ignore an empty list.</summary>
    public const int NoEmptiedLists = 2;

    /// <summary>Routes and placement avoid replicas that do not serve although their workers send heartbeats.</summary>
    public const int HungReplicas = 2;

    /// <summary>No worker gets so many shards that its assignment list exceeds the gRPC message size limit.</summary>
    public const int DeliverableLists = 2;

    /// <summary>Heartbeats that change nothing but times and loads need no log entry of their own.</summary>
    public const int SteadyHeartbeats = 2;

    /// <summary>Snapshots omit the properties of shards and workers that still have their initial values.</summary>
    public const int ShortSnapshots = 2;

    /// <summary>The removal of a surplus replica is given up if the replication factor is raised again.</summary>
    public const int CancelUnneededTrims = 2;

    /// <summary>If a worker repeatedly fails to start a shard, the shard records only the last attempt.</summary>
    public const int DeduplicatedFormerHosts = 2;

    /// <summary>
    /// An initial member counts as dead if its worker is alive but does not start the shard for a long time.
    /// </summary>
    public const int IdleInitialMembers = 2;

    /// <summary>A worker's replicas are replaced if it keeps restarting without running them.</summary>
    public const int FailingWorkers = 2;

    /// <summary>A worker in maintenance keeps its replicas even if it sends heartbeats without running them.</summary>
    public const int KeptInMaintenance = 2;

    /// <summary>
    /// Ending a freeze also completes the splits and merges that workers completed after the backup was taken.
    /// </summary>
    public const int CompletedReshapes = 2;

    /// <summary>
    /// The driver can have five nodes. Below this level, a node can be added only to replace another.
    /// </summary>
    public const int FiveNodes = 2;

    /// <summary>Nodes keep their log in segments. A node converts its log when it starts at this level.</summary>
    public const int SegmentLog = 2;

    /// <summary>A scrub can mark replicas that lack vectors, and an operator can confirm the copies of one worker.</summary>
    public const int MarkedCopies = 3;

    /// <summary>
    /// Workers that send only the fields of the original specification are recognized. Their replicas count as running,
    /// and never move.
    /// </summary>
    public const int BasicWorkers = 3;

    /// <summary>Balancing may use the last worker that was never a member of a shard.</summary>
    public const int LastSpareWorker = 3;

    /// <summary>An implausibly small memory size is treated as not reported.</summary>
    public const int PlausibleMemory = 3;

    /// <summary>A worker whose maintenance has ended returns to the routes with its next heartbeat.</summary>
    public const int ReturnFromMaintenance = 3;

    /// <summary>A collection can be created with its own shard count, replication factor and rules, and be protected from deletion.</summary>
    public const int CollectionOptions = 3;

    /// <summary>An operator can move a replica or cancel a move.</summary>
    public const int ManualMoves = 3;

    /// <summary>Replicas move off full disks and out of crowded zones and racks, and moves must fit on their target's disk.</summary>
    public const int PlacementFixes = 3;

    /// <summary>Repairs wait after a shard regains its majority, and workers that keep restarting get no new replicas.</summary>
    public const int ReturningWorkers = 3;

    /// <summary>The highest level that this program supports.</summary>
    public const int Newest = MarkedCopies;
}
