namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 13.</summary>
internal static class Level13
{
    /// <summary>What a decision needs is stored in a field, and no longer read from a message or the history.</summary>
    public const int DecidingFields = 13;

    /// <summary>After a restore, no worker gets a new node id until the shard's leader agrees with the state.</summary>
    public const int VerifiedGroups = 13;

    /// <summary>With full snapshots, the surplus replica that a move leaves behind needs no scrub.</summary>
    public const int SurplusOfMoves = 13;

    /// <summary>A replica that was cut off gets a gap only while the other complete copies are a majority.</summary>
    public const int MajorityGaps = 13;

    /// <summary>A copy ranks below another only if the other's share of the sample leads clearly.</summary>
    public const int ClearShares = 13;

    /// <summary>A poor index stays on record until a search finds the id that it missed.</summary>
    public const int MissedIds = 13;

    /// <summary>After a restart of all nodes, the cluster skips shard ids before it gives out the next one.</summary>
    public const int RestartIdSkips = 13;

    /// <summary>A collection is not created with less than a majority of its replicas beside silent workers.</summary>
    public const int MajorityAtCreation = 13;

    /// <summary>A worker with written replicas is refused with another disk until its own is declared lost.</summary>
    public const int GuardedIncarnations = 13;

    /// <summary>The disk of a worker that works with a written shard is declared lost only by force.</summary>
    public const int WorkingDisks = 13;

    /// <summary>A damaged copy is replaced by a move, or is removed so that its shard is filled up again.</summary>
    public const int CopyRepairs = 13;

    /// <summary>A move without a target has a goal too, by which a restarted member counts as caught up.</summary>
    public const int RemovalGoals = 13;

    /// <summary>A move gives up a target that is draining, forbidden or lost, until its removal is sent.</summary>
    public const int WantedTargets = 13;

    /// <summary>A draining worker that is silent outside maintenance counts as down after a minute.</summary>
    public const int SilentDrains = 13;

    /// <summary>The limits on moves count only copies, and the new voters in each answer to a leader.</summary>
    public const int CopyLimits = 13;

    /// <summary>A worker records the replicas that have left its full disk without freeing space.</summary>
    public const int DiskReliefs = 13;

    /// <summary>A move's target joins without a vote, if all workers of the move support that.</summary>
    public const int Learners = 13;

    /// <summary>An assignment list is measured by a running total of its bytes, in place of an estimate.</summary>
    public const int CountedLists = 13;

    /// <summary>Workers can be drained together, and their ids are retired once they are empty.</summary>
    public const int Decommissions = 13;

    /// <summary>Equal vector counts prove no copy, and unequal ones at equal indexes are a finding.</summary>
    public const int ComparedCounts = 13;

    /// <summary>The history has outages, ends of drains and elections, and a second list that no move fills.</summary>
    public const int LastingHistory = 13;

    /// <summary>An operator can ask for a split. Each split needs counts, a scrub, a backup and the fan-out.</summary>
    public const int GuardedSplits = 13;

    /// <summary>A revoked name stays out until it is admitted, and an empty cluster adopts old revocations.</summary>
    public const int LastingRevocations = 13;
}
