using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>
/// The routes of all watched collections at one cluster revision. The table is immutable, and lookups never block or
/// call the driver.
/// </summary>
/// <param name="Revision">The cluster revision that all lookups reflect.</param>
/// <param name="ClusterUid">The cluster's random id.</param>
/// <param name="Collections">The routes of each collection by name. Names are compared ordinally.</param>
public sealed record RoutingTable(
    long Revision, string ClusterUid, FrozenDictionary<string, CollectionRoutes> Collections)
{
    /// <summary>Finds the shard that owns a vector.</summary>
    /// <param name="collection">The collection's name.</param>
    /// <param name="vectorId">The vector's id; any string is valid.</param>
    /// <param name="shard">The vector's shard; send requests to its <see cref="CollectionShard.ServingAddress"/>.</param>
    /// <returns>False if there is no such collection at this revision.</returns>
    public bool TryFind(string collection, string vectorId, [NotNullWhen(true)] out CollectionShard? shard)
    {
        if (!Collections.TryGetValue(collection, out var routes))
        {
            shard = null;
            return false;
        }

        shard = routes.ShardOf(vectorId);
        return true;
    }
}
