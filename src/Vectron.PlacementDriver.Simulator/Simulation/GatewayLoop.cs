using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>A simulated gateway: creates collections, polls them, looks up vectors and checks the responses.</summary>
internal sealed class GatewayLoop(
    CheckedDriverClient driver,
    SimulationOptions options,
    KnownRoutes knownRoutes,
    ShardGroups groups,
    RunCounters counters,
    ContractInspector inspector,
    CollectionVerifier collectionVerifier,
    TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Creates the run's collections, one after the other.</summary>
    public async Task CreateCollectionsAsync(CancellationToken cancellationToken)
    {
        counters.ExpectShardsPerCollection(options.ExpectedShardsPerCollection);
        counters.ExpectShardsPerCollection(options.RequestedShardsPerCollection);
        for (var i = 0; i < options.Collections; i++)
        {
            var request = new CreateCollectionRequest
            {
                Name = options.GetCollectionName(i),
                Dimension = options.Dimension,
                Distance = "cosine",
            };
            // Tell the inspector first, because workers may learn of the collection before CreateCollection returns.
            inspector.Announce(request);
            if (await TryCreateAsync(request, cancellationToken))
            {
                counters.CountCollection();
                await FetchRoutesAsync(request.Name, cancellationToken);
            }
        }
    }

    /// <summary>Polls the status of all collections, including those of other clients, until cancelled.</summary>
    public async Task PollCollectionsAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var listResult = await driver.CallAsync(
                "ListCollections", new ListCollectionsRequest(), driver.Client.ListCollectionsAsync, cancellationToken);
            var knownNames = knownRoutes.All.Select(routes => routes.Collection);
            var listedNames = listResult?.Response.Collections ?? [];
            foreach (var name in knownNames.Union(listedNames))
            {
                await FetchRoutesAsync(name, cancellationToken);
            }

            counters.SetShardsWithLeader(knownRoutes.ShardsWithLeader);
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Looks up vectors at regular intervals until cancelled.</summary>
    /// <param name="random">Chooses collections and vectors.</param>
    /// <param name="interval">The time from one lookup to the next.</param>
    /// <param name="cancellationToken">Stops the lookups.</param>
    public async Task LookUpAsync(Random random, TimeSpan interval, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var routes = knownRoutes.All;
            if (routes.Length > 0)
            {
                var vectorId = $"vector-{random.NextInt64()}";
                var collection = routes[random.Next(routes.Length)].Collection;
                await LookUpOnceAsync(collection, vectorId, cancellationToken);
            }
        }
    }

    /// <summary>Fetches one collection's status and caches its routes.</summary>
    /// <returns>Null if the collection is deleted, the driver did not answer, or the routes are invalid.</returns>
    public async Task<CollectionRoutes?> FetchRoutesAsync(string collection, CancellationToken cancellationToken)
    {
        // If the driver does not answer, the cached routes stay.
        var answer = await collectionVerifier.FetchAndRecordAsync(collection, cancellationToken);
        if (answer.IsDeleted)
        {
            knownRoutes.Remove(collection);
        }

        if (answer.Status is null)
        {
            return null;
        }

        if (collection == options.GetCollectionName(0))
        {
            counters.ExpectShardsPerCollection(answer.Status.Shards.Count);
        }

        try
        {
            var routes = CollectionRoutes.From(answer.Status);
            knownRoutes.Set(routes);
            return routes;
        }
        catch (ArgumentException failure)
        {
            inspector.Report(new ContractBreach(
                "key-ranges", "A collection's shards cover the key space exactly.", failure.Message, collection));
            return null;
        }
    }

    private async Task<StatusCode> CreateOnceAsync(CreateCollectionRequest request, CancellationToken cancellationToken)
    {
        if (options.RequestedShardsPerCollection == 0)
        {
            var (_, status, _) = await driver.CallWithStatusAsync(
                "CreateCollection", request, driver.Client.CreateCollectionAsync, cancellationToken);
            return status;
        }

        // Only an operator's call can name a shard count. It is forced, because a gateway's needs no full factor.
        var custom = new Protocol.Admin.V1.CreateCustomCollectionRequest
        {
            Name = request.Name,
            Dimension = request.Dimension,
            Distance = request.Distance,
            Shards = options.RequestedShardsPerCollection,
            Force = true,
        };
        try
        {
            await driver.Client.Admin.CreateCustomCollectionAsync(custom, null, cancellationToken);
            return StatusCode.OK;
        }
        catch (PlacementDriverException failure)
        {
            counters.CountError("CreateCustomCollection", failure.StatusCode);
            return failure.StatusCode;
        }
    }

    // ALREADY_EXISTS counts as success, because an earlier attempt may have created the collection before it failed.
    private async Task<bool> TryCreateAsync(CreateCollectionRequest request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var status = await CreateOnceAsync(request, cancellationToken);
            if (!ObservedCluster.IsOutcomeUnknown(status))
            {
                return status is StatusCode.OK or StatusCode.AlreadyExists;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task LookUpOnceAsync(string collection, string vectorId, CancellationToken cancellationToken)
    {
        // The routes are null if another task has found the collection deleted since it was chosen.
        var cachedRoutes = knownRoutes.Find(collection);
        var (response, status, latency) = await driver.CallWithStatusAsync(
            "GetWorker",
            new GetWorkerRequest { Collection = collection, VectorId = vectorId },
            driver.Client.GetWorkerAsync,
            cancellationToken,
            allowedStatus: StatusCode.NotFound);
        if (status == StatusCode.NotFound)
        {
            await CheckNotFoundAsync(collection, cachedRoutes, cancellationToken);
            return;
        }

        if (response is null || cachedRoutes is null)
        {
            return;
        }

        counters.CountLookup(latency);

        // Simulate the write that follows a lookup, so that the shard's log grows.
        groups.TryWrite(response.ShardId);
        var problem = RouteCheck.FindProblem(cachedRoutes, vectorId, response);
        if (problem is null)
        {
            return;
        }

        // A replica may have moved since the routes were fetched: check against the current routes too.
        var currentRoutes = await FetchRoutesAsync(collection, cancellationToken);
        if (currentRoutes is null)
        {
            return;
        }

        var isStillWrong = RouteCheck.FindProblem(currentRoutes, vectorId, response) is not null;
        if (isStillWrong)
        {
            counters.CountWrongLookup();
            inspector.Report(new ContractBreach(
                "lookup",
                "GetWorker returns the shard that owns the vector, and that shard's leader or another replica.",
                problem,
                collection));
        }
    }

    // NOT_FOUND is wrong if the collection has kept a shard. A recreated collection would have only new shards.
    private async Task CheckNotFoundAsync(string collection, CollectionRoutes? cachedRoutes, CancellationToken cancellationToken)
    {
        var currentRoutes = await FetchRoutesAsync(collection, cancellationToken);
        if (currentRoutes is null || cachedRoutes is null)
        {
            return;
        }

        var cachedShardIds = cachedRoutes.Shards.Select(shard => shard.Id);
        var hasKeptShard = currentRoutes.Shards.Any(shard => cachedShardIds.Contains(shard.Id));
        if (hasKeptShard)
        {
            inspector.Report(new ContractBreach(
                "lookup", "GetWorker finds every collection that exists.", "NOT_FOUND for a collection that existed throughout the call", collection));
        }
    }
}
