namespace Vectron.PlacementDriver.Planning.Shards;

/// <summary>The health of a shard, from best to worst. It is derived from a <see cref="ShardTally"/>.</summary>
public enum ShardHealth
{
    /// <summary>
    /// A majority of the group is live, and the number of usable replicas meets the replication factor.
    /// </summary>
    Full,

    /// <summary>
    /// A majority of the group is live, so reads and writes work. But there are fewer usable replicas than the
    /// replication factor.
    /// </summary>
    Reduced,

    /// <summary>Some replicas are live, but they are not a majority, so writes fail.</summary>
    NoMajority,

    /// <summary>No replica is live.</summary>
    None,
}
