namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Whether a replica holds all vectors of its shard. <see cref="Copies.CopyProof"/> defines what counts as proof.
/// </summary>
public enum CopyHealth
{
    /// <summary>The copy is proven to hold all vectors, or the cluster requires no proof.</summary>
    Complete,

    /// <summary>
    /// The copy was complete before its worker restarted. The next heartbeats will show whether it is still complete.
    /// </summary>
    Restarted,

    /// <summary>
    /// The copy is not yet proven complete. It may have been built from a Raft snapshot that contained no vectors.
    /// </summary>
    Unverified,

    /// <summary>A scrub found that the copy lacks vectors, or its disk is lost.</summary>
    Incomplete,
}
