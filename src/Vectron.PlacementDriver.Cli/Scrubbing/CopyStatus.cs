namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>What a scrub found on one copy.</summary>
internal enum CopyStatus
{
    /// <summary>It has every sampled vector. That does not prove it complete.</summary>
    Ok,

    /// <summary>It lacks vectors that other replicas hold.</summary>
    Lacking,

    /// <summary>It holds vectors that the other replicas have deleted or changed.</summary>
    Stale,

    /// <summary>It could not be read.</summary>
    Unchecked,
}
