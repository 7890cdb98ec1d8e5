namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>Whether a refill can repair a worker.</summary>
internal enum RefillOutlook
{
    /// <summary>A donor is right in every shard of the worker.</summary>
    Possible,

    /// <summary>There may be a donor, but the scrub has not read every replica of the worker's shards.</summary>
    NotCompared,

    /// <summary>There may be a donor, but only the user's source shows whether its values are right.</summary>
    Tied,

    /// <summary>No other worker has a right copy of every shard of the worker.</summary>
    NoDonor,
}
