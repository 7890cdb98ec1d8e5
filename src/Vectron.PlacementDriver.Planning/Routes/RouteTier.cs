namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Ranks replicas for routing, best first. A failed search is better than a wrong result from an empty replica. So a
/// complete copy ranks above one that may lack vectors, even if it is unreachable. The exceptions are copies in which a
/// scrub found all or nearly all of its sample. A replica that is catching up ranks low whatever its copy.
/// </summary>
internal enum RouteTier
{
    // The replicas in these tiers take part in their group.

    /// <summary>The copy is complete, and no other tier applies.</summary>
    Complete,

    /// <summary>The copy is complete, but a scrub found that its searches miss many vectors.</summary>
    PoorIndex,

    /// <summary>The copy is complete, but a move is about to remove it.</summary>
    Leaving,

    /// <summary>The copy is unverified, but a scrub has since compared it and found nothing missing.</summary>
    Compared,

    /// <summary>Like <see cref="Compared"/>, but its searches miss many vectors.</summary>
    ComparedWithPoorIndex,

    /// <summary>The copy is complete, but in a scrub it lacked something that an unmarked copy holds.</summary>
    Differing,

    /// <summary>Like <see cref="Differing"/>, but its searches miss many vectors.</summary>
    DifferingWithPoorIndex,

    /// <summary>
    /// The copy is marked, but at least 90 % of the vectors that the scrub sampled were right. It ranks above
    /// unreachable replicas, so that one missing vector does not make a shard depend on a single machine.
    /// </summary>
    NearlyComplete,

    // The copies in these tiers are complete, but a call may fail.

    /// <summary>The replica is live, but its worker has probably crashed.</summary>
    Suspect,

    /// <summary>
    /// The replica is live, but names no leader: it opens its data, is cut off from its group, or awaits an election.
    /// </summary>
    Outside,

    /// <summary>The worker sends heartbeats, but the replica does not answer calls.</summary>
    Hung,

    /// <summary>The worker is silent or down, or does not run the replica.</summary>
    Silent,

    // The copies in these tiers may lack vectors.

    /// <summary>The replica is far behind its group. While it installs a snapshot, its searches find nothing.</summary>
    Behind,

    /// <summary>The replica is live, but its copy is unverified or incomplete.</summary>
    Incomplete,

    /// <summary>Like <see cref="Incomplete"/>, but the replica names no leader.</summary>
    IncompleteOutside,

    /// <summary>The replica is still catching up, or it is hung and its copy is unverified or incomplete.</summary>
    Lagging,

    /// <summary>The replica is not live, and its copy is unverified or incomplete.</summary>
    Unusable,

    /// <summary>The group has removed the replica, so it will never serve again, however good its copy is.</summary>
    Removed,
}
