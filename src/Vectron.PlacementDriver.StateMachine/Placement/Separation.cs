namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// How far a replica is from the other replicas of its shard. The values are ordered from farthest to nearest.
/// </summary>
internal enum Separation
{
    /// <summary>No other replica is in the same zone.</summary>
    Zone,

    /// <summary>No other replica is in the same rack.</summary>
    Rack,

    /// <summary>No other replica is on the same host.</summary>
    Host,

    /// <summary>No other replica is on the same worker, but one may be on the same host.</summary>
    Worker,
}
