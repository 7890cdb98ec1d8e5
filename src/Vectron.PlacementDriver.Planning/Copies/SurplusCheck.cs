namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>
/// Whether a shard still needs a scrub before it may remove the replicas beyond its replication factor. The matching
/// enum of the gRPC protocol has the same numeric values.
/// </summary>
public enum SurplusCheck
{
    /// <summary>The shard has no surplus replica, or needs no scrub to give one up.</summary>
    None,

    /// <summary>The next removal waits for a new scrub.</summary>
    Due,

    /// <summary>A scrub has compared the copies. The next removal may proceed, or waits for something else.</summary>
    Done,

    /// <summary>An operator has accepted that vectors may be lost.</summary>
    Waived,
}
