namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A collection that the simulator has asked to create, or has seen in the driver's responses.</summary>
internal sealed class ObservedCollection(string name, int dimension, string distance)
{
    /// <summary>The collection's name.</summary>
    public string Name { get; } = name;

    /// <summary>The dimension given at creation.</summary>
    public int Dimension { get; } = dimension;

    /// <summary>The distance metric given at creation, in lower case; "cosine" if none was given.</summary>
    public string Distance { get; } = distance.Length == 0 ? "cosine" : distance.ToLowerInvariant();

    /// <summary>The shards that the driver has shown so far.</summary>
    public SortedSet<ulong> ShardIds { get; } = [];

    /// <summary>Whether the shard list is complete, because it came from GetCollectionStatus.</summary>
    public bool IsShardListComplete { get; set; }

    /// <summary>Whether its deletion was acknowledged.</summary>
    public bool IsDeleted { get; set; }

    /// <summary>Whether the collection's existence is unknown, because a create or delete call got no response.</summary>
    public bool IsUncertain { get; set; }
}
