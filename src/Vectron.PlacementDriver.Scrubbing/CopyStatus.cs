namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The outcome of scrubbing one copy of a shard.</summary>
public enum CopyStatus
{
    /// <summary>The copy has every sampled vector. This does not prove that the copy is complete.</summary>
    Ok,

    /// <summary>The copy lacks vectors that other replicas hold.</summary>
    Lacking,

    /// <summary>The copy holds vectors that most replicas lack, or hold with another value.</summary>
    Stale,

    /// <summary>The copy could not be read.</summary>
    Unchecked,

    /// <summary>The copy stores every sampled vector, but its searches miss many of them.</summary>
    PoorIndex,

    /// <summary>The copy differs from another replica, and the votes do not show which one is wrong.</summary>
    Differs,
}
