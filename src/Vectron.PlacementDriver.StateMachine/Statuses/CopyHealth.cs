namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>
/// Whether a replica holds all vectors of its shard. Removals also need <see cref="Replica.IsProven"/>.
/// </summary>
public enum CopyHealth
{
    /// <summary>
    /// Nothing stronger than a doubt is recorded against the copy. With <c>trust_replicas</c>, copies that would be
    /// <see cref="Unverified"/> have this value too.
    /// </summary>
    Credible,

    /// <summary>
    /// The replica joined late or missed many writes, so it may have got a Raft snapshot that contained no vectors.
    /// </summary>
    Unverified,

    /// <summary>A scrub found that the copy lacks vectors or is stale, or its disk is lost.</summary>
    Incomplete,
}
