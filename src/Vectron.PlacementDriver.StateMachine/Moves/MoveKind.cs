namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>The reason for a move, most urgent first. Persisted by name.</summary>
public enum MoveKind
{
    /// <summary>
    /// A dead replica is replaced. If a shard has several dead replicas, all but the last are simply removed, and the
    /// last one is replaced.
    /// </summary>
    Repair,

    /// <summary>A shard with too few replicas gets another replica.</summary>
    FillUp,

    /// <summary>A damaged copy is replaced. Without a target it is only removed, and a fill-up follows.</summary>
    CopyRepair,

    /// <summary>A replica leaves a draining worker.</summary>
    Drain,

    /// <summary>A replica leaves a worker that the collection's rules forbid.</summary>
    Rule,

    /// <summary>A shard with too many replicas loses a replica.</summary>
    Trim,

    /// <summary>A replica moves to a worker with less load relative to its capacity.</summary>
    Rebalance,
}
