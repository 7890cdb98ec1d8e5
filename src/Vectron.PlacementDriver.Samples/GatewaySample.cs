using System.Diagnostics;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Samples;

/// <summary>
/// A gateway that looks up routes in a local table. It keeps the table up to date by watching the driver for changes.
/// The sample measures the lookup speed, and compares some of the results with the driver's responses.
/// </summary>
internal static class GatewaySample
{
    private const int VectorCount = 100_000;
    private const int ComparisonCount = 1_000;
    private static readonly TimeSpan MeasurementDuration = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(string[] addresses, CancellationToken cancellationToken)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. addresses] });
        await using var routes = new RouteCache(client);
        await routes.WaitUntilReadyAsync(cancellationToken);
        var collection = routes.Table.Collections.Keys.Order(StringComparer.Ordinal).FirstOrDefault();
        if (collection is null)
        {
            Console.WriteLine("there is no collection to route to: create one first");
            return;
        }

        var vectorIds = Enumerable.Range(0, VectorCount).Select(number => $"vector-{number}").ToArray();
        var (lookups, seconds) = MeasureLookups(routes, collection, vectorIds, cancellationToken);
        var millionsPerSecond = lookups / seconds / 1e6;
        Console.WriteLine($"{millionsPerSecond:0.0} million lookups/s on one thread; "
            + $"route table at revision {routes.Table.Revision}, "
            + $"confirmed {routes.Staleness?.TotalMilliseconds:0} ms ago");
        var mismatchCount = await CountMismatchesAsync(client, routes, collection, vectorIds, cancellationToken);
        Console.WriteLine($"{mismatchCount} of {ComparisonCount} local lookups differ from the driver's response");
    }

    private static (long Lookups, double Seconds) MeasureLookups(
        RouteCache routes, string collection, string[] vectorIds, CancellationToken cancellationToken)
    {
        var stopwatch = Stopwatch.StartNew();
        var lookups = 0L;
        var found = 0L;
        while (stopwatch.Elapsed < MeasurementDuration && !cancellationToken.IsCancellationRequested)
        {
            foreach (var vectorId in vectorIds)
            {
                var shard = routes.Find(collection, vectorId);
                if (shard is { ServingAddress.Length: > 0 })
                {
                    found++;
                }
            }

            lookups += vectorIds.Length;
        }

        Console.WriteLine($"{found} of {lookups} lookups found a serving worker");
        return (lookups, stopwatch.Elapsed.TotalSeconds);
    }

    private static async Task<int> CountMismatchesAsync(
        PlacementDriverClient client, RouteCache routes, string collection, string[] vectorIds, CancellationToken cancellationToken)
    {
        var mismatchCount = 0;
        foreach (var vectorId in vectorIds.Take(ComparisonCount))
        {
            var request = new GetWorkerRequest { Collection = collection, VectorId = vectorId };
            var response = await client.GetWorkerAsync(request, call: null, cancellationToken);
            var shard = routes.Find(collection, vectorId);
            if (shard is null || !IsSameRoute(shard, response.Value))
            {
                mismatchCount++;
            }
        }

        return mismatchCount;
    }

    private static bool IsSameRoute(CollectionShard shard, GetWorkerResponse response) =>
        shard.Id == response.ShardId && shard.ServingAddress == response.GrpcAddress;
}
