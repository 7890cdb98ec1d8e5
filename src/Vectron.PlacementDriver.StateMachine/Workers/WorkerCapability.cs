namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>Capabilities whose meaning the driver knows; workers may announce others.</summary>
public static class WorkerCapability
{
    /// <summary>
    /// The worker holds replicas. This is the default for every worker that does not announce <see cref="SearchOnly"/>.
    /// </summary>
    public const string Write = "write";

    /// <summary>
    /// The worker transfers a shard's leadership to the <c>preferred_leader</c> in the assignment. That field is not
    /// part of the original protocol.
    /// </summary>
    public const string LeaderTransfer = "leader_transfer";

    /// <summary>
    /// The worker fills a new shard with data from the <c>origins</c> listed in the shard's assignment. It also rejects
    /// writes to <c>sealed</c> shards. Those two fields are not part of the original protocol.
    /// </summary>
    public const string Split = "split";

    /// <summary>
    /// The worker's replicas send and accept Raft snapshots that contain all vectors. So a new replica is complete even
    /// if it joins after the log was compacted.
    /// </summary>
    public const string FullSnapshots = "full_snapshots";

    /// <summary>
    /// The worker runs a replica under the <c>node_id</c> in the shard's assignment, and erases its old copy first. So
    /// it can return to a shard that it has left. This counts only together with <see cref="FullSnapshots"/>.
    /// </summary>
    public const string Rejoin = "rejoin";

    /// <summary>
    /// The worker runs the <c>learner</c> of an assignment as a member without a vote, and reports such members apart.
    /// </summary>
    public const string Learner = "learner";

    /// <summary>
    /// The worker ranks the distance <c>dot</c> by the dot product. Vectron's workers use the Euclidean distance.
    /// </summary>
    public const string Dot = "dot";

    /// <summary>The worker's disk has held shards, so the worker must never get a new id.</summary>
    public const string HasData = "has_data";

    /// <summary>The worker copies every shard for searching and never becomes a replica.</summary>
    public const string SearchOnly = "search_only";

    /// <summary>The search-only worker also copies the writes that were made before it connected, so its copies are complete.</summary>
    public const string Backfill = "backfill";
}
