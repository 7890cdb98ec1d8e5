namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Whether a replica holds all vectors of its shard. Removals also need <see cref="Replica.IsProven"/>.
/// </summary>
public enum CopyHealth
{
    /// <summary>There is no evidence against the copy, or the cluster trusts its replicas.</summary>
    Complete,

    /// <summary>
    /// The copy is late or has a gap, so it may have got a Raft snapshot that contained no vectors.
    /// </summary>
    Unverified,

    /// <summary>A scrub found that the copy lacks vectors or is stale, or its disk is lost.</summary>
    Incomplete,
}
