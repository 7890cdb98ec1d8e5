namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>The row of <see cref="RemovalTable"/> that applies to a replica.</summary>
internal enum RemovalVerdict
{
    /// <summary>It may go: its disk is lost.</summary>
    DiskLost,

    /// <summary>It may go: it was never proven, and the move that added it is being rolled back.</summary>
    RolledBack,

    /// <summary>It may go: it is surplus, and an operator has accepted that vectors may be lost.</summary>
    LossAccepted,

    /// <summary>It stays: a scrub has marked a replica of the shard, so any replica may hold vectors that others lack.</summary>
    KeptForMark,

    /// <summary>It may go: an operator has set <c>trust_replicas</c>.</summary>
    Trusted,

    /// <summary>It stays: it is surplus, but no fresh scrub shows that the remaining replicas hold all its vectors.</summary>
    KeptForScrub,

    /// <summary>It may go: it was never proven, and a proven replica remains.</summary>
    NeverProven,

    /// <summary>It may go: as many proven replicas remain as the replication factor asks for.</summary>
    EnoughProven,

    /// <summary>It may go: its replacement is proven.</summary>
    Replaced,

    /// <summary>It may go: it is not live, a proven replica remains, and its replacement is certain to get all vectors.</summary>
    Replaceable,

    /// <summary>It stays: it may be complete, and no fact shows that the shard can do without it.</summary>
    KeptAsUnproven,
}
