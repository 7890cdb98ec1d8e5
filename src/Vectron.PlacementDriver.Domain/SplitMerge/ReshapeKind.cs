namespace Vectron.PlacementDriver.Domain.SplitMerge;

/// <summary>Whether shards are split or merged. Persisted by name.</summary>
public enum ReshapeKind
{
    /// <summary>Two shards replace one, each with half of its key range.</summary>
    Split,

    /// <summary>One shard replaces two neighbours.</summary>
    Merge,
}
