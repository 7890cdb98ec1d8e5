using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>A shard as last shown by the driver.</summary>
internal sealed class ObservedShard(ulong id, string collection, KeyRange range)
{
    /// <summary>The shard's id.</summary>
    public ulong Id { get; } = id;

    /// <summary>The name of the shard's collection.</summary>
    public string Collection { get; } = collection;

    /// <summary>The shard's key range.</summary>
    public KeyRange Range { get; } = range;

    /// <summary>The highest epoch that the driver has shown.</summary>
    public ulong Epoch { get; set; }

    /// <summary>
    /// The highest epoch returned by GetCollectionStatus, or 0. Deleting the collection raises the shard's epoch, but
    /// this value is always from before the deletion.
    /// </summary>
    public ulong HighestStatusEpoch { get; set; }

    /// <summary>The worker ids of the replicas, as last shown.</summary>
    public SortedSet<ulong> Replicas { get; } = [];

    /// <summary>The workers that were among the replicas, and were missing from them later.</summary>
    public SortedSet<ulong> FormerReplicas { get; } = [];

    /// <summary>
    /// Whether the driver has acknowledged a heartbeat in which one of the shard's replicas reported a valid leader.
    /// </summary>
    public bool WasLeaderReported { get; set; }
}
