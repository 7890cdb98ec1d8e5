using System.Collections.Concurrent;
using Vectron.PlacementDriver.Client.Routes;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The last fetched routes of each collection. Safe for concurrent callers.</summary>
internal sealed class KnownRoutes
{
    private readonly ConcurrentDictionary<string, CollectionRoutes> routesByCollection = new(StringComparer.Ordinal);

    /// <summary>The routes of all known collections, ordered by collection name.</summary>
    public CollectionRoutes[] All =>
        [.. routesByCollection.Values.OrderBy(routes => routes.Collection, StringComparer.Ordinal)];

    /// <summary>The number of shards that have a leader.</summary>
    public int ShardsWithLeader => All.Sum(CountShardsWithLeader);

    /// <summary>The number of a collection's shards that have a leader.</summary>
    public static int CountShardsWithLeader(CollectionRoutes routes) => routes.Shards.Count(shard => shard.LeaderAddress.Length > 0);

    /// <summary>Stores the routes of a collection.</summary>
    public void Set(CollectionRoutes routes) => routesByCollection[routes.Collection] = routes;

    /// <summary>Removes the routes of a collection that no longer exists.</summary>
    public void Remove(string collection) => routesByCollection.TryRemove(collection, out _);

    /// <summary>Returns the routes of a collection, or null if they have not been fetched.</summary>
    public CollectionRoutes? Find(string collection) => routesByCollection.GetValueOrDefault(collection);
}
