namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// How suitable a replica is for routes, best first. A failed call is better than a search of an empty replica, so
/// every replica that may be complete ranks above those that are not.
/// </summary>
internal enum RouteGroup
{
    /// <summary>It serves and is complete.</summary>
    Complete,

    /// <summary>It serves and was complete before its worker restarted. What it missed is not known yet, but is usually little.</summary>
    Restarted,

    /// <summary>It may be complete and sends heartbeats, but does not answer calls.</summary>
    Hung,

    /// <summary>It may be complete, but its worker is silent or does not run it.</summary>
    Silent,

    /// <summary>It serves, but a scrub has marked it or it is not proven complete.</summary>
    Incomplete,

    /// <summary>It is still catching up, or it hangs and is not complete.</summary>
    Lagging,

    /// <summary>It does not serve and is not complete.</summary>
    Unusable,
}
