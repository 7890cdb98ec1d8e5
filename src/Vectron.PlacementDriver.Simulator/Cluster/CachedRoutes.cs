using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Simulates the real gateway's two caches. One has all routes of each collection. The other has, for each vector that
/// was used, the route of its shard. An entry is used until it expires, or until a worker reports that its epoch is
/// stale.
/// </summary>
/// <param name="timeline">The clock.</param>
/// <param name="network">The network to the driver.</param>
/// <param name="routeLifetime">How long a collection's routes are kept: <c>ROUTING_CACHE_TTL_MS</c>.</param>
/// <param name="resolveLifetime">How long a vector's route is kept: <c>RESOLVE_CACHE_TTL_MS</c>.</param>
internal sealed class CachedRoutes(Timeline timeline, Network network, TimeSpan routeLifetime, TimeSpan resolveLifetime)
{
    /// <summary>How long a collection's routes are cached by default.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(30);

    /// <summary>The longest time for which a vector's route is cached, and also the default.</summary>
    public static readonly TimeSpan MaxResolveLifetime = TimeSpan.FromSeconds(20);

    private readonly Dictionary<VectorKey, VectorEntry> vectorRoutes = [];
    private readonly Dictionary<string, CollectionEntry> collectionRoutes = new(StringComparer.Ordinal);

    /// <summary>Finds the shard whose range contains a key.</summary>
    public static ShardStatus FindShard(GetCollectionStatusResponse status, ulong key) =>
        status.Shards.First(shard => key >= shard.KeyRangeStart && key <= shard.KeyRangeEnd);

    /// <summary>Forgets the routes of a collection.</summary>
    public void Forget(string collection)
    {
        collectionRoutes.Remove(collection);
        var cachedVectors = vectorRoutes.Keys.Where(vector => vector.Collection == collection).ToArray();
        foreach (var vector in cachedVectors)
        {
            vectorRoutes.Remove(vector);
        }
    }

    /// <summary>Makes a call with the route of one vector.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="key">The hash of the vector's id.</param>
    /// <param name="call">Calls a worker of the vector's shard; returns null if no worker was reached.</param>
    /// <param name="onCompleted">Receives the final outcome.</param>
    public void CallWithShard(
        string collection, ulong key, Func<ShardStatus, RequestOutcome?> call, Action<RequestOutcome?> onCompleted)
    {
        var vector = new VectorKey(collection, key);
        if (vectorRoutes.TryGetValue(vector, out var cached) && timeline.Elapsed < cached.ExpiresAt)
        {
            var outcome = call(cached.Shard);
            if (outcome != RequestOutcome.StaleEpoch)
            {
                onCompleted(outcome);
                return;
            }
        }

        // After a stale epoch, the callback runs again with fresh routes, and so replaces the vector's route.
        CallWithRoutes(collection, status => call(FindAndCacheShard(vector, status)), onCompleted);
    }

    private ShardStatus FindAndCacheShard(VectorKey vector, GetCollectionStatusResponse status)
    {
        var shard = FindShard(status, vector.Key);
        var lifetime = resolveLifetime < MaxResolveLifetime ? resolveLifetime : MaxResolveLifetime;
        vectorRoutes[vector] = new VectorEntry(shard, ExpiresAt: timeline.Elapsed + lifetime);
        return shard;
    }

    /// <summary>Makes a call with the routes of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="call">Calls the workers; returns null if no worker was reached.</param>
    /// <param name="onCompleted">Receives the final outcome.</param>
    public void CallWithRoutes(
        string collection, Func<GetCollectionStatusResponse, RequestOutcome?> call, Action<RequestOutcome?> onCompleted)
    {
        if (collectionRoutes.TryGetValue(collection, out var cached)
            && timeline.Elapsed - cached.FetchedAt < routeLifetime)
        {
            var outcome = call(cached.Status);
            if (outcome != RequestOutcome.StaleEpoch)
            {
                onCompleted(outcome);
                return;
            }
        }

        Fetch(collection, status =>
        {
            var outcome = status is null ? null : call(status);
            onCompleted(outcome);
        });
    }

    /// <summary>Asks the driver for the routes of a collection. Like the real gateway, it tries once more after UNAVAILABLE.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="onFetched">Receives the routes, or null if the driver did not return any.</param>
    public void Fetch(string collection, Action<GetCollectionStatusResponse?> onFetched) =>
        Fetch(collection, mayRetry: true, onFetched);

    private void Fetch(string collection, bool mayRetry, Action<GetCollectionStatusResponse?> onFetched)
    {
        var request = new GetCollectionStatusRequest { Name = collection };
        network.Send("gateway", request, isCutOff: () => false, result =>
        {
            if (mayRetry && result.Status == Grpc.Core.StatusCode.Unavailable)
            {
                Fetch(collection, mayRetry: false, onFetched);
                return;
            }

            collectionRoutes.Remove(collection);
            var status = result.Response as GetCollectionStatusResponse;
            if (status is not null)
            {
                collectionRoutes[collection] = new CollectionEntry(status, FetchedAt: timeline.Elapsed);
            }

            onFetched(status);
        });
    }

    private readonly record struct VectorKey(string Collection, ulong Key);

    private readonly record struct VectorEntry(ShardStatus Shard, TimeSpan ExpiresAt);

    private readonly record struct CollectionEntry(GetCollectionStatusResponse Status, TimeSpan FetchedAt);
}
