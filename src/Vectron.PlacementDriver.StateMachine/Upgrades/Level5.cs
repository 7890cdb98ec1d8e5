namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 5.</summary>
internal static class Level5
{
    /// <summary>
    /// A new collection avoids suspect workers, uses workers in maintenance rather than start with too few replicas,
    /// and never grows from one voter to two by itself.
    /// </summary>
    public const int FirstPlacement = 5;

    /// <summary>
    /// A deleted shard leaves a worker's assignment list as soon as that worker has released it. If a worker misses the
    /// deletion, the state records the folder that stays on the worker's disk.
    /// </summary>
    public const int PromptDeletion = 5;

    /// <summary>
    /// Under the limit on moves per shard leader, a balancing move can start once an earlier move has added its
    /// replica. Balancing no longer leaves room under this limit, because repairs and drains get extra slots.
    /// </summary>
    public const int ExtraLeaderSlots = 5;

    /// <summary>
    /// A scrub records when it began, which copies it compared, and how they differed. It can mark a copy as stale.
    /// </summary>
    public const int ContinuousScrubs = 5;

    /// <summary>
    /// The state stores at most one reason to distrust each copy. After a replication factor is lowered, the removal of
    /// surplus replicas waits for a scrub.
    /// </summary>
    public const int CopyReasons = 5;

    /// <summary>
    /// Membership changes count only the replicas that take part in their group, and the state records since when a
    /// member has named no leader. A move's source leaves the routes before it leaves the group.
    /// </summary>
    public const int Participation = 5;

    /// <summary>The first location and size that an imported worker reports do not count as a change.</summary>
    public const int ImportedWorkers = 5;
}
