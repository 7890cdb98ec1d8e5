namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>The reason for a move, most urgent first. Persisted by name.</summary>
public enum MoveKind
{
    /// <summary>A dead replica is replaced, or removed so that another dead one can be replaced.</summary>
    Repair,

    /// <summary>A shard with too few replicas gets another one.</summary>
    FillUp,

    /// <summary>A replica leaves a draining worker.</summary>
    Drain,

    /// <summary>A replica leaves a worker where its collection's rules do not allow it.</summary>
    Rule,

    /// <summary>A shard with too many replicas loses one.</summary>
    Trim,

    /// <summary>A replica goes to a worker with less load for its capacity.</summary>
    Rebalance,
}
