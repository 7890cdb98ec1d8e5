namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Whether shards are split or merged. Persisted by name.</summary>
public enum ReshapeKind
{
    /// <summary>One shard is replaced by two shards. Each gets half of the original key range.</summary>
    Split,

    /// <summary>Two neighbouring shards are replaced by one shard.</summary>
    Merge,
}
