namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Why a copy may not hold all vectors, weakest first. A stronger reason replaces a weaker one. Every reason above
/// <see cref="Doubt"/> is <em>evidence</em>: it keeps the copy out of the routes until it is proven or confirmed.
/// </summary>
public enum CopyReason
{
    /// <summary>Nothing speaks against the copy.</summary>
    None,

    /// <summary>
    /// The replica seemed far behind, but its report may just have been old. The copy still counts as credible,
    /// and a clean scrub ends the doubt.
    /// </summary>
    Doubt,

    /// <summary>The replica was added to an existing shard, or first ran after the log was compacted.</summary>
    Late,

    /// <summary>
    /// The replica was too far behind to catch up from the log when its worker restarted, or while it was cut off from
    /// its group. Or it lacked writes under a leader that reported no applied index.
    /// </summary>
    Gap,

    /// <summary>A scrub found old values or deleted vectors in the copy.</summary>
    Stale,

    /// <summary>A scrub found that the copy lacks vectors.</summary>
    Lacking,
}
