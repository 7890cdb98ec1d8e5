using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Reads the cluster state from a running old driver through ordinary client calls. The reader changes nothing: it
/// never registers as a worker or sends heartbeats.
/// </summary>
internal static class OldDriverReader
{
    private const int MaxConcurrentCalls = 16;

    /// <summary>Reads the cluster from one node, without the replicas on search-only workers.</summary>
    /// <param name="address">The node's address, as host:port. TLS is not used.</param>
    /// <param name="timeout">The timeout of each call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <exception cref="PlacementDriverException">The node does not answer, or refuses a call.</exception>
    public static async Task<OldClusterState> ReadAsync(
        string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await using var client = CreateClient(address, timeout);
        var workers = await ReadWorkersAsync(client, cancellationToken);
        var names = await ReadCollectionNamesAsync(client, cancellationToken);
        var collections = await ReadCollectionsAsync(client, names, cancellationToken);

        var unsupportedCalls = new List<string>();
        var rerankers = await ReadRerankersIfSupportedAsync(client, cancellationToken);
        if (rerankers is null)
        {
            unsupportedCalls.Add("ListRerankers");
            rerankers = [];
        }

        var workerAddressesByCollection =
            await ReadWorkerAddressesIfSupportedAsync(client, names, workers, collections, cancellationToken);
        if (workerAddressesByCollection is null)
        {
            unsupportedCalls.Add("ListWorkersForCollection");
        }

        var cluster = new OldClusterState(
            workers, rerankers.Value, names, collections, workerAddressesByCollection, [.. unsupportedCalls]);
        return cluster.WithoutSearchOnlyReplicas();
    }

    /// <summary>
    /// Returns the unique id of a node's cluster, or null if the old driver does not support cluster ids.
    /// </summary>
    /// <param name="address">The node's address, as host:port. TLS is not used.</param>
    /// <param name="timeout">The timeout of the call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <exception cref="PlacementDriverException">The node does not answer, or refuses the call.</exception>
    public static async Task<string?> GetClusterUidAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await using var client = CreateClient(address, timeout);
        try
        {
            var callOptions = new PlacementCallOptions { Consistency = Consistency.Local };
            var status = await client.Admin.GetClusterStatusAsync(callOptions, cancellationToken);
            return status.Value.ClusterUid;
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    private static PlacementDriverClient CreateClient(string address, TimeSpan timeout) =>
        new(new PlacementDriverClientOptions { Addresses = [address], CallTimeout = timeout });

    private static async Task<ImmutableArray<WorkerInfo>> ReadWorkersAsync(
        PlacementDriverClient client, CancellationToken cancellationToken)
    {
        var answer = await client.ListWorkersAsync(new ListWorkersRequest(), call: null, cancellationToken);
        return [.. answer.Value.Workers];
    }

    private static async Task<ImmutableArray<string>> ReadCollectionNamesAsync(
        PlacementDriverClient client, CancellationToken cancellationToken)
    {
        var answer = await client.ListCollectionsAsync(new ListCollectionsRequest(), call: null, cancellationToken);
        return [.. answer.Value.Collections.Order(StringComparer.Ordinal)];
    }

    private static Task<ImmutableArray<GetCollectionStatusResponse>> ReadCollectionsAsync(
        PlacementDriverClient client, ImmutableArray<string> names, CancellationToken cancellationToken)
    {
        return CallForEachCollectionAsync(names, ReadStatusAsync, cancellationToken);

        async Task<GetCollectionStatusResponse> ReadStatusAsync(string name)
        {
            var request = new GetCollectionStatusRequest { Name = name };
            var answer = await client.GetCollectionStatusAsync(request, call: null, cancellationToken);
            return answer.Value;
        }
    }

    private static async Task<ImmutableArray<RerankerInfo>?> ReadRerankersIfSupportedAsync(
        PlacementDriverClient client, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await client.ListRerankersAsync(new ListRerankersRequest(), call: null, cancellationToken);
            return [.. answer.Value.Rerankers];
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }

    // Returns the gRPC addresses of each collection's workers, in the order of the names.
    private static async Task<ImmutableArray<ImmutableArray<string>>?> ReadWorkerAddressesIfSupportedAsync(
        PlacementDriverClient client,
        ImmutableArray<string> names,
        ImmutableArray<WorkerInfo> workers,
        ImmutableArray<GetCollectionStatusResponse> collections,
        CancellationToken cancellationToken)
    {
        var liveNames = FindLiveCollections(workers, collections);
        try
        {
            return await CallForEachCollectionAsync(names, ReadAddressesAsync, cancellationToken);
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }

        async Task<ImmutableArray<string>> ReadAddressesAsync(string name)
        {
            if (!liveNames.Contains(name))
            {
                // The driver would only answer UNAVAILABLE for a collection without a live replica.
                return [];
            }

            var request = new ListWorkersForCollectionRequest { Collection = name };
            var answer = await client.ListWorkersForCollectionAsync(request, call: null, cancellationToken);
            return [.. answer.Value.GrpcAddresses.Order(StringComparer.Ordinal)];
        }
    }

    private static HashSet<string> FindLiveCollections(
        ImmutableArray<WorkerInfo> workers, ImmutableArray<GetCollectionStatusResponse> collections)
    {
        var healthyWorkerIds = new HashSet<ulong>();
        foreach (var worker in workers.Where(worker => worker.Healthy))
        {
            if (ImportRequestBuilder.ParseId(worker.WorkerId) is { } id)
            {
                healthyWorkerIds.Add(id);
            }
        }

        return [.. collections.Where(HasLiveReplica).Select(collection => collection.Name)];

        bool HasLiveReplica(GetCollectionStatusResponse collection) =>
            collection.Shards.Any(shard => healthyWorkerIds.Overlaps(shard.Replicas));
    }

    private static async Task<ImmutableArray<T>> CallForEachCollectionAsync<T>(
        ImmutableArray<string> names, Func<string, Task<T>> send, CancellationToken cancellationToken)
    {
        var responses = new T[names.Length];
        var parallelOptions = new ParallelOptions
        {
            MaxDegreeOfParallelism = MaxConcurrentCalls,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, names.Length, parallelOptions, async (i, _) =>
            responses[i] = await send(names[i]));
        return [.. responses];
    }
}
