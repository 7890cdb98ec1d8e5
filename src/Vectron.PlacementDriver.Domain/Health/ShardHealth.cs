namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The health of a shard, best first. <see cref="ShardTally"/> has the numbers behind it.</summary>
public enum ShardHealth
{
    /// <summary>A majority of its group is live, and as many replicas count towards redundancy as its collection wants.</summary>
    Full,

    /// <summary>A majority of its group is live, so reads and writes work, but too few replicas count towards redundancy.</summary>
    Reduced,

    /// <summary>Some replicas are live, but no majority: writes fail.</summary>
    NoMajority,

    /// <summary>No replica is live.</summary>
    None,
}
