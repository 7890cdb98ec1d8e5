namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Why a copy may not hold all vectors, weakest first. A stronger reason replaces a weaker one. Every reason above
/// <see cref="Doubt"/> is <em>evidence</em>: it keeps the copy out of the routes until an operator confirms the copy.
/// </summary>
public enum CopyReason
{
    /// <summary>Nothing speaks against the copy.</summary>
    None,

    /// <summary>It seemed far behind, which an old report can cause too. It stays in the routes until a scrub decides.</summary>
    Doubt,

    /// <summary>It was added after the first write, or first ran after the log was compacted.</summary>
    Late,

    /// <summary>It was too far behind to catch up from the log when its worker restarted.</summary>
    Gap,

    /// <summary>A scrub found old values or deleted vectors in it.</summary>
    Stale,

    /// <summary>A scrub found that it lacks vectors.</summary>
    Lacking,
}
