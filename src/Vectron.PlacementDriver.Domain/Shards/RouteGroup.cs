namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Ranks replicas for routing, best first. Replicas that may be complete rank highest even if they are unreachable,
/// because a failed search is better than a wrong result from an empty replica.
/// </summary>
internal enum RouteGroup
{
    /// <summary>The replica serves and is complete.</summary>
    Complete,

    /// <summary>
    /// The replica serves and was complete before its worker restarted. The driver does not know yet how many writes it
    /// missed; usually there are few.
    /// </summary>
    Restarted,

    /// <summary>
    /// The replica may be complete, and its worker sends heartbeats, but the replica does not answer calls.
    /// </summary>
    Hung,

    /// <summary>The replica may be complete, but its worker is silent or does not run it.</summary>
    Silent,

    /// <summary>The replica serves, but it is not proven complete or a scrub found it to be missing vectors.</summary>
    Incomplete,

    /// <summary>The replica is still catching up, or it hangs and is not complete.</summary>
    Lagging,

    /// <summary>The replica does not serve and is not complete.</summary>
    Unusable,
}
