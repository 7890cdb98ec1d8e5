namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>The kinds of automatic scheduling, each of which can be paused. Persisted by name: never rename a member.</summary>
public enum SchedulingKind
{
    /// <summary>
    /// Replacing the replicas of workers that are down, and adding replicas to shards that have too few.
    /// </summary>
    Repair,

    /// <summary>Moving replicas off draining workers.</summary>
    Drain,

    /// <summary>Balancing replicas across workers.</summary>
    Rebalance,

    /// <summary>Balancing shard leaders across workers that can transfer leadership.</summary>
    LeaderBalance,

    /// <summary>Splitting shards that are too large.</summary>
    Split,

    /// <summary>Merging neighbouring shards that are too small.</summary>
    Merge,

    /// <summary>Replacing damaged copies. A pause of <see cref="Repair"/> holds these moves back too.</summary>
    CopyRepair,
}
