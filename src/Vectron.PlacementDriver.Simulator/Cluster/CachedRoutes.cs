using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// A gateway's route cache. Like the real gateway, it keeps a collection's routes for 30 seconds. It refetches the
/// routes sooner only when a worker reports a stale epoch, and at most once per call.
/// </summary>
internal sealed class CachedRoutes(Timeline timeline, Network network)
{
    /// <summary>How long routes are kept.</summary>
    public static readonly TimeSpan Kept = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (GetCollectionStatusResponse Status, TimeSpan At)> routes = new(StringComparer.Ordinal);

    /// <summary>Finds the shard whose range contains a key.</summary>
    public static ShardStatus ShardOf(GetCollectionStatusResponse status, ulong key) =>
        status.Shards.First(shard => key >= shard.KeyRangeStart && key <= shard.KeyRangeEnd);

    /// <summary>Forgets the routes of a collection.</summary>
    public void Forget(string collection) => routes.Remove(collection);

    /// <summary>Makes a call with the routes of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="call">Calls the workers; returns null if no worker was reached.</param>
    /// <param name="answered">Receives the final outcome.</param>
    public void Use(string collection, Func<GetCollectionStatusResponse, RequestOutcome?> call, Action<RequestOutcome?> answered)
    {
        if (routes.TryGetValue(collection, out var known)
            && timeline.Elapsed - known.At < Kept
            && call(known.Status) is var outcome and not RequestOutcome.StaleEpoch)
        {
            answered(outcome);
            return;
        }

        Fetch(collection, status => answered(status is null ? null : call(status)));
    }

    /// <summary>Asks the driver for the routes of a collection.</summary>
    /// <param name="collection">The collection.</param>
    /// <param name="fetched">Receives the routes, or null if the driver did not return any.</param>
    public void Fetch(string collection, Action<GetCollectionStatusResponse?> fetched) =>
        network.Send("gateway", new GetCollectionStatusRequest { Name = collection }, () => false, answer =>
        {
            routes.Remove(collection);
            if (answer.Response is GetCollectionStatusResponse status)
            {
                routes[collection] = (status, timeline.Elapsed);
            }

            fetched(answer.Response as GetCollectionStatusResponse);
        });
}
