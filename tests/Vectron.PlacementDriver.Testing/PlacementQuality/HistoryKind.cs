namespace Vectron.PlacementDriver.Testing.PlacementQuality;

/// <summary>What happens to a cluster in a <see cref="SeededHistory"/>.</summary>
public enum HistoryKind
{
    /// <summary>Workers join, and collections are created before balancing has caught up.</summary>
    Growth,

    /// <summary>Workers are drained and removed.</summary>
    Shrinking,

    /// <summary>A worker joins, an old one is drained at once, and so on.</summary>
    Replacement,

    /// <summary>Like <see cref="Growth"/>, with many collections of one to four shards.</summary>
    SmallCollections,

    /// <summary>Like <see cref="Growth"/>, with workers of three sizes.</summary>
    UnequalWorkers,
}
