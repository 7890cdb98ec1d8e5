namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Whether a worker can be repaired by a refill, which replaces its store with the store of another worker, the donor.
/// </summary>
internal enum RefillOutlook
{
    /// <summary>A donor has a correct copy of every shard of the worker.</summary>
    Possible,

    /// <summary>
    /// There may be a donor, but the worker's shards are unknown, or the scrub has not read all their replicas.
    /// </summary>
    NotCompared,

    /// <summary>
    /// Each possible donor has values on which the replicas' vote was tied. Only the user's original data shows which
    /// values are correct.
    /// </summary>
    Tied,

    /// <summary>No other worker has a correct copy of every shard of the worker.</summary>
    NoDonor,
}
