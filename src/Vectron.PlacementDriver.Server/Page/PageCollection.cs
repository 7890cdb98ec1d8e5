using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A collection, as the web page shows it.</summary>
/// <param name="Name">The collection's name.</param>
/// <param name="Dimension">The number of components in each vector.</param>
/// <param name="Distance">The distance metric, in lower case.</param>
/// <param name="Factor">The replication factor: the number of replicas that each shard should have.</param>
/// <param name="Created">The creation time according to the cluster clock, in Unix milliseconds.</param>
/// <param name="UseZones">The zones that replicas may be in; empty for any.</param>
/// <param name="AvoidZones">The zones that replicas must not be in.</param>
/// <param name="Capabilities">The capabilities that a worker needs to hold a replica.</param>
/// <param name="Pool">The pool of the workers that hold its replicas.</param>
/// <param name="IsProtected">Whether the collection is protected from deletion.</param>
internal sealed record PageCollection(
    string Name,
    int Dimension,
    string Distance,
    int Factor,
    long Created,
    IReadOnlyList<string> UseZones,
    IReadOnlyList<string> AvoidZones,
    IReadOnlyList<string> Capabilities,
    string Pool,
    bool IsProtected)
{
    /// <summary>Describes a collection.</summary>
    public static PageCollection Of(Collection collection) => new(
        collection.Name,
        collection.Dimension,
        DistanceName.Of(collection.Distance),
        collection.ReplicationFactor,
        collection.CreatedUnixMs,
        collection.Placement.UseZones,
        collection.Placement.AvoidZones,
        collection.Placement.RequiredCapabilities,
        PoolName.Of(collection.Placement.Pool),
        collection.IsDeleteProtected);
}
