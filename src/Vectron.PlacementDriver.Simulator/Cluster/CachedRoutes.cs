using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// A gateway's route cache. Like the real gateway, it keeps a collection's routes for 30 seconds. It refetches the
/// routes sooner only when a worker reports a stale epoch, and at most once per call.
/// </summary>
internal sealed class CachedRoutes(Timeline timeline, Network network)
{
    /// <summary>How long routes are cached.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (GetCollectionStatusResponse Status, TimeSpan FetchedAt)> routes = new(StringComparer.Ordinal);

    /// <summary>Finds the shard whose range contains a key.</summary>
    public static ShardStatus FindShard(GetCollectionStatusResponse status, ulong key) =>
        status.Shards.First(shard => key >= shard.KeyRangeStart && key <= shard.KeyRangeEnd);

    /// <summary>Forgets the routes of a collection.</summary>
    public void Forget(string collection) => routes.Remove(collection);

    /// <summary>Makes a call with the routes of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="call">Calls the workers; returns null if no worker was reached.</param>
    /// <param name="onCompleted">Receives the final outcome.</param>
    public void CallWithRoutes(string collection, Func<GetCollectionStatusResponse, RequestOutcome?> call, Action<RequestOutcome?> onCompleted)
    {
        if (routes.TryGetValue(collection, out var cached)
            && timeline.Elapsed - cached.FetchedAt < TimeToLive
            && call(cached.Status) is var outcome and not RequestOutcome.StaleEpoch)
        {
            onCompleted(outcome);
            return;
        }

        Fetch(collection, status => onCompleted(status is null ? null : call(status)));
    }

    /// <summary>Asks the driver for the routes of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="onFetched">Receives the routes, or null if the driver did not return any.</param>
    public void Fetch(string collection, Action<GetCollectionStatusResponse?> onFetched) =>
        network.Send("gateway", new GetCollectionStatusRequest { Name = collection }, () => false, result =>
        {
            routes.Remove(collection);
            if (result.Response is GetCollectionStatusResponse status)
            {
                routes[collection] = (status, timeline.Elapsed);
            }

            onFetched(result.Response as GetCollectionStatusResponse);
        });
}
