namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 3.</summary>
internal static class Level3
{
    /// <summary>
    /// A scrub can mark replicas that lack vectors, and an operator can confirm the copies of one worker.
    /// </summary>
    public const int MarkedCopies = 3;

    /// <summary>
    /// Workers that send only the fields of the original specification are recognized. Their replicas count as running,
    /// and never move.
    /// </summary>
    public const int BasicWorkers = 3;

    /// <summary>
    /// Balancing may use a shard's last spare worker. A spare worker was never a member of the shard.
    /// </summary>
    public const int LastSpareWorker = 3;

    /// <summary>An implausibly small memory size is treated as not reported.</summary>
    public const int IgnoreImplausibleMemory = 3;

    /// <summary>A worker whose maintenance has ended returns to the routes with its next heartbeat.</summary>
    public const int ReturnFromMaintenance = 3;

    /// <summary>
    /// A collection can be created with its own shard count, replication factor and rules, and be protected from
    /// deletion.
    /// </summary>
    public const int CollectionOptions = 3;

    /// <summary>An operator can move a replica or cancel a move.</summary>
    public const int ManualMoves = 3;

    /// <summary>
    /// Replicas move off full disks and out of crowded zones and racks. A replica moves only to a worker that has
    /// enough disk space for it.
    /// </summary>
    public const int PlacementFixes = 3;

    /// <summary>
    /// Repairs are delayed after a shard regains its majority, and workers that keep restarting get no new replicas.
    /// </summary>
    public const int ReturningWorkers = 3;
}
