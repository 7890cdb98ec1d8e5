namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Whether a replica may be removed, and why. Each value is a row of <see cref="RemovalTable"/>. A <em>proven</em>
/// replica is known to hold all vectors, and a <em>surplus</em> replica exceeds the replication factor.
/// </summary>
internal enum RemovalVerdict
{
    /// <summary>The replica may go: its disk is lost.</summary>
    AllowedForLostDisk,

    /// <summary>The replica may go: its move is being rolled back, and the shard has never relied on it.</summary>
    AllowedForRollBack,

    /// <summary>The replica may go: it is surplus, and an operator has accepted that vectors may be lost.</summary>
    AllowedByAcceptedLoss,

    /// <summary>The replica stays: it is damaged, but its repair lacks a consent, or sound other copies.</summary>
    KeptForRepair,

    /// <summary>The replica stays: it is damaged and disputed, and nobody has accepted its loss.</summary>
    KeptForDispute,

    /// <summary>
    /// The replica stays: a scrub found a faulty copy of the shard, so any replica may hold vectors that others lack.
    /// </summary>
    KeptForMark,

    /// <summary>The replica stays: it is live, and the leader's count differs from that of a majority.</summary>
    KeptForLeader,

    /// <summary>The replica may go: it is damaged, an operator has asked, and the shard can be filled up.</summary>
    AllowedForRepair,

    /// <summary>The replica may go: an operator has set <c>trust_replicas</c>.</summary>
    AllowedByTrust,

    /// <summary>
    /// The replica stays: it is surplus, but no fresh scrub shows that the remaining replicas hold all its vectors.
    /// </summary>
    KeptForScrub,

    /// <summary>The replica may go: it was never proven, and a proven replica remains.</summary>
    AllowedForNewcomer,

    /// <summary>The replica may go: as many proven replicas remain as the replication factor asks for.</summary>
    AllowedByProvenOthers,

    /// <summary>The replica may go: its replacement is proven.</summary>
    AllowedByProvenReplacement,

    /// <summary>
    /// The replica may go: it is not live, a proven replica remains, and the replacement is certain to get all vectors.
    /// </summary>
    AllowedByAssuredReplacement,

    /// <summary>The replica stays: it may be complete, and no fact shows that the shard can do without it.</summary>
    KeptForLackOfProof,
}
