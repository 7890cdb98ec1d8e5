using System.Collections.Concurrent;
using Vectron.PlacementDriver.Client.Routes;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The last fetched routes of each collection. Safe for concurrent callers.</summary>
internal sealed class KnownRoutes
{
    private readonly ConcurrentDictionary<string, CollectionRoutes> byCollection = new(StringComparer.Ordinal);

    /// <summary>Collections whose routes are known, in ordinal order.</summary>
    public CollectionRoutes[] All =>
        [.. byCollection.OrderBy(route => route.Key, StringComparer.Ordinal).Select(route => route.Value)];

    /// <summary>The number of shards that have a leader.</summary>
    public int ShardsWithLeader => All.Sum(CountShardsWithLeader);

    /// <summary>The number of a collection's shards that have a leader.</summary>
    public static int CountShardsWithLeader(CollectionRoutes routes) => routes.Shards.Count(shard => shard.LeaderAddress.Length > 0);

    /// <summary>Stores the routes of a collection.</summary>
    public void Keep(CollectionRoutes routes) => byCollection[routes.Collection] = routes;

    /// <summary>Forgets a collection that no longer exists.</summary>
    public void Forget(string collection) => byCollection.TryRemove(collection, out _);

    /// <summary>The routes of a collection; null before they were fetched.</summary>
    public CollectionRoutes? Find(string collection) => byCollection.GetValueOrDefault(collection);
}
