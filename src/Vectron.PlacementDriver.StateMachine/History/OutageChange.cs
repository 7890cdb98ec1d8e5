namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>How the outage of a collection has changed. Persisted by name: never rename a member.</summary>
public enum OutageChange
{
    /// <summary>The collection was deleted during its outage.</summary>
    Deleted,

    /// <summary>A shard has lost its majority, so writes fail.</summary>
    MajorityLost,

    /// <summary>A shard has lost its last live replica, so reads fail too.</summary>
    RouteLost,

    /// <summary>The shards without a majority lack further workers.</summary>
    Spread,

    /// <summary>Every shard has a live replica again, but some still have no majority.</summary>
    RouteRegained,

    /// <summary>Every shard has a majority again.</summary>
    Ended,
}
