using System.Collections.Immutable;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Probing;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// Queries every node at the end of a replay. The inspector checks each node's collections, workers and routes against
/// what the replay has observed.
/// </summary>
internal sealed class FinalProbe(ReplayCaller caller, ContractInspector inspector, int lookupsPerCollection)
{
    private const string Source = "final probe";

    /// <summary>Queries all nodes.</summary>
    /// <returns>The nodes whose first call failed with a retryable status, such as a timeout.</returns>
    public async Task<ImmutableArray<string>> RunAsync(CancellationToken cancellationToken)
    {
        var unavailableNodes = ImmutableArray.CreateBuilder<string>();
        foreach (var endpoint in caller.Endpoints)
        {
            var request = new ListCollectionsRequest();
            var firstExchange = await CallAndCheckAsync(endpoint, "ListCollections", request, cancellationToken);
            var isFailingForNow = ReplayCaller.IsRetryable(firstExchange.Status);
            if (isFailingForNow)
            {
                unavailableNodes.Add(endpoint.Address);
                continue;
            }

            await CheckWorkersAndRoutesAsync(endpoint, cancellationToken);
        }

        if (unavailableNodes.Count == caller.Endpoints.Length)
        {
            inspector.Report(new ContractBreach(
                "available", "At least one node is available.", "no node answered", Source));
        }

        return unavailableNodes.ToImmutable();
    }

    private async Task CheckWorkersAndRoutesAsync(DriverEndpoint endpoint, CancellationToken cancellationToken)
    {
        await CallAndCheckAsync(endpoint, "ListWorkers", new ListWorkersRequest(), cancellationToken);
        foreach (var collection in inspector.Cluster.Collections.Values.ToArray())
        {
            await CallAndCheckAsync(
                endpoint,
                "GetCollectionStatus",
                new GetCollectionStatusRequest { Name = collection.Name },
                cancellationToken);

            // For a deleted collection, one lookup is enough to check that the answer is NOT_FOUND.
            var lookupCount = collection.IsDeleted ? 1 : lookupsPerCollection;
            for (var i = 0; i < lookupCount; i++)
            {
                // The first lookup uses an empty vector id, which selects the collection's lowest shard.
                var vectorId = i == 0 ? "" : $"{collection.Name}-vector-{i}";
                await CallAndCheckAsync(
                    endpoint,
                    "GetWorker",
                    new GetWorkerRequest { Collection = collection.Name, VectorId = vectorId },
                    cancellationToken);
            }
        }
    }

    private async Task<Exchange> CallAndCheckAsync(
        DriverEndpoint endpoint, string method, IMessage request, CancellationToken cancellationToken)
    {
        var exchange = await caller
            .CallOnceAsync(endpoint, Source, PlacementMethod.Find(method)!, request, cancellationToken);

        // Only UNAVAILABLE goes unchecked. The checks see every other failure, even a retryable one.
        if (exchange.Status != StatusCode.Unavailable)
        {
            inspector.Inspect(exchange);
        }

        return exchange;
    }
}
