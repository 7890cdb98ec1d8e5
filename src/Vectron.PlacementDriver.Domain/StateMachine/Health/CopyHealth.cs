namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Whether a replica holds all vectors of its shard. Removals also need <see cref="Replica.IsProven"/>.
/// </summary>
public enum CopyHealth
{
    /// <summary>The copy probably holds all vectors, or the cluster trusts its replicas.</summary>
    Complete,

    /// <summary>
    /// The copy was complete before its worker restarted. The next heartbeats will show whether it is still complete.
    /// </summary>
    Restarted,

    /// <summary>
    /// The copy may have been built from a Raft snapshot that contained no vectors.
    /// </summary>
    Unverified,

    /// <summary>A scrub found that the copy lacks vectors, or its disk is lost.</summary>
    Incomplete,
}
