namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 2.</summary>
internal static class Level2
{
    /// <summary>
    /// A message is stored as a code plus arguments, not as text. Messages are excluded from the state hash.
    /// </summary>
    public const int CodedMessages = 2;

    /// <summary>The rejection of an invalid command is not stored under its idempotency key.</summary>
    public const int UnstoredInvalidCommands = 2;

    /// <summary>
    /// A replica that may hold the only complete copy is replaced only by a replica that is proven complete.
    /// </summary>
    public const int CompleteCopies = 2;

    /// <summary>
    /// A removed member's id cannot rejoin a shard's group, but a new worker at the same address can.
    /// </summary>
    public const int FormerMembersById = 2;

    /// <summary>
    /// A heartbeat that shows a newer state freezes the cluster only if a second worker confirms it, or if there is no
    /// other worker. During a freeze, a worker that is not a known member of a shard may claim to lead it. The driver
    /// adopts that worker's member list only after a known replica has confirmed the claim.
    /// </summary>
    public const int ConfirmedFreezes = 2;

    /// <summary>
    /// When all of a worker's shards are deleted at once, one of them stays in the worker's assignment list, because
    /// workers ignore an empty list.
    /// </summary>
    public const int NonEmptyAssignmentLists = 2;

    /// <summary>
    /// Routes and placement avoid replicas that are unresponsive although their workers send heartbeats.
    /// </summary>
    public const int HungReplicas = 2;

    /// <summary>No worker gets so many shards that its assignment list exceeds the gRPC message size limit.</summary>
    public const int AssignmentListSizeLimit = 2;

    /// <summary>Heartbeats that change only timestamps and loads need no log entry of their own.</summary>
    public const int SteadyHeartbeats = 2;

    /// <summary>Snapshots omit any shard or worker property that still has its initial value.</summary>
    public const int CompactSnapshots = 2;

    /// <summary>The removal of a surplus replica is cancelled if the replication factor is raised again.</summary>
    public const int CancelUnneededRemovals = 2;

    /// <summary>If a worker repeatedly fails to start a shard, the shard records only the last attempt.</summary>
    public const int DeduplicatedFormerHosts = 2;

    /// <summary>
    /// An initial member counts as dead if its worker is alive but does not start the shard for a long time.
    /// </summary>
    public const int InitialMemberStartDeadline = 2;

    /// <summary>A worker's replicas are replaced if it keeps restarting without running them.</summary>
    public const int FailingWorkers = 2;

    /// <summary>A worker in maintenance keeps its replicas even if it sends heartbeats without running them.</summary>
    public const int RetainReplicasInMaintenance = 2;

    /// <summary>
    /// A restored backup may show a split or merge as in progress, although the workers have since finished it. When
    /// the freeze ends, the driver records that split or merge as completed.
    /// </summary>
    public const int CompletedReshapes = 2;
}
