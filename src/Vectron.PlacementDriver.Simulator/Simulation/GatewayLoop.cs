using Grpc.Core;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>A simulated gateway: creates collections, watches them, looks up vectors and checks the answers.</summary>
internal sealed class GatewayLoop(
    DriverCalls calls,
    SimulationOptions options,
    KnownRoutes known,
    ShardGroups groups,
    RunCounters counters,
    ContractInspector inspector,
    CollectionInquiry inquiry,
    TimeProvider time)
{
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(1);

    /// <summary>Creates the run's collections, one after the other.</summary>
    public async Task CreateCollectionsAsync(CancellationToken cancellationToken)
    {
        for (var i = 0; i < options.Collections; i++)
        {
            var request = new CreateCollectionRequest
            {
                Name = options.CollectionOf(i),
                Dimension = options.Dimension,
                Distance = "cosine",
            };
            // Workers may learn of the collection before this call returns.
            inspector.Announce(request);
            var created = await calls.CallAsync(
                "CreateCollection", request, calls.Client.CreateCollectionAsync, cancellationToken);
            if (created is not null)
            {
                counters.CountCollection();
                await FetchAsync(request.Name, cancellationToken);
            }
        }
    }

    /// <summary>Polls the status of all collections, including those of other clients, until cancelled.</summary>
    public async Task WatchAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var listResult = await calls.CallAsync(
                "ListCollections", new ListCollectionsRequest(), calls.Client.ListCollectionsAsync, cancellationToken);
            foreach (var name in known.All.Select(routes => routes.Collection).Union(listResult?.Response.Collections ?? []))
            {
                await FetchAsync(name, cancellationToken);
            }

            counters.SetShardsWithLeader(known.ShardsWithLeader);
            await Task.Delay(WatchPause, time, cancellationToken);
        }
    }

    /// <summary>Looks up vectors at regular intervals until cancelled.</summary>
    /// <param name="random">Chooses collections and vectors.</param>
    /// <param name="pause">The time from one lookup to the next.</param>
    /// <param name="cancellationToken">Ends the gateway.</param>
    public async Task LookUpAsync(Random random, TimeSpan pause, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(pause, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var routes = known.All;
            if (routes.Length > 0)
            {
                var vector = $"vector-{random.NextInt64()}";
                await LookUpAsync(routes[random.Next(routes.Length)].Collection, vector, cancellationToken);
            }
        }
    }

    /// <summary>Fetches one collection's status and keeps its routes.</summary>
    public async Task<CollectionRoutes?> FetchAsync(string collection, CancellationToken cancellationToken)
    {
        var (exists, response) = await inquiry.AskAsync(collection, seen: null, cancellationToken);
        if (exists == false)
        {
            known.Forget(collection);
        }

        if (response is null)
        {
            return null;
        }

        try
        {
            var routes = CollectionRoutes.From(response);
            known.Keep(routes);
            return routes;
        }
        catch (ArgumentException failure)
        {
            inspector.Report(new ContractBreach(
                "key-ranges", "A collection's shards cover the key space exactly.", failure.Message, collection));
            return null;
        }
    }

    private async Task LookUpAsync(string collection, string vector, CancellationToken cancellationToken)
    {
        var cachedRoutes = known.Find(collection);
        var (response, status, latency) = await calls.TryAsync(
            "GetWorker",
            new GetWorkerRequest { Collection = collection, VectorId = vector },
            calls.Client.GetWorkerAsync,
            cancellationToken,
            allowedStatus: StatusCode.NotFound);
        if (status == StatusCode.NotFound)
        {
            await CheckMissingAsync(collection, cachedRoutes, cancellationToken);
        }

        if (response is null || cachedRoutes is null)
        {
            return;
        }

        counters.CountLookup(latency);
        groups.TryWrite(response.ShardId);
        // A replica may have moved since the routes were fetched: check against the current routes too.
        if (RouteCheck.Problem(cachedRoutes, vector, response) is { } problem
            && await FetchAsync(collection, cancellationToken) is { } currentRoutes
            && RouteCheck.Problem(currentRoutes, vector, response) is not null)
        {
            counters.CountWrongLookup();
            inspector.Report(new ContractBreach(
                "lookup",
                "GetWorker names the shard that owns the vector and its leader or one of its replicas.",
                problem,
                collection));
        }
    }

    // NOT_FOUND is wrong if the collection still has the same shards. A recreated collection would have new shards.
    private async Task CheckMissingAsync(string collection, CollectionRoutes? cachedRoutes, CancellationToken cancellationToken)
    {
        if (await FetchAsync(collection, cancellationToken) is { } currentRoutes
            && cachedRoutes is not null
            && currentRoutes.Shards.Any(shard => cachedRoutes.Shards.Any(known => known.Id == shard.Id)))
        {
            inspector.Report(new ContractBreach(
                "lookup", "GetWorker finds every collection that exists.", "NOT_FOUND for a collection that existed throughout the call", collection));
        }
    }
}
