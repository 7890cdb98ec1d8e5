using Vectron.PlacementDriver.Domain.Collections;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A collection, as the web page shows it.</summary>
/// <param name="Name">The collection's name.</param>
/// <param name="Dimension">The number of components in each vector.</param>
/// <param name="Distance">The distance metric, in lower case.</param>
/// <param name="Factor">The replication factor: the number of replicas that each shard should have.</param>
/// <param name="Created">The creation time according to the cluster clock, in Unix milliseconds.</param>
internal sealed record PageCollection(string Name, int Dimension, string Distance, int Factor, long Created)
{
    /// <summary>Describes a collection.</summary>
    public static PageCollection Of(Collection collection) => new(
        collection.Name,
        collection.Dimension,
        DistanceName.Of(collection.Distance),
        collection.ReplicationFactor,
        collection.CreatedUnixMs);
}
