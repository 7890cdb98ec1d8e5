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

    // The substitute response for a collection without a live replica. The driver is not called for such a collection,
    // because it would only return UNAVAILABLE.
    private static readonly PlacementAnswer<ListWorkersForCollectionResponse> EmptyWorkerList = new(new ListWorkersForCollectionResponse(), "", 0);

    /// <summary>Reads the cluster from one node.</summary>
    /// <param name="address">The node's address, as host:port. TLS is not used.</param>
    /// <param name="timeout">The timeout of each call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <exception cref="PlacementDriverException">The node does not answer, or refuses a call.</exception>
    public static async Task<OldClusterState> ReadAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [address], CallTimeout = timeout });
        await using var scope = client;
        var unsupportedCalls = ImmutableArray.CreateBuilder<string>();
        var workers = await client.ListWorkersAsync(new ListWorkersRequest(), null, cancellationToken);
        var collectionList = await client.ListCollectionsAsync(new ListCollectionsRequest(), null, cancellationToken);
        ImmutableArray<string> names = [.. collectionList.Value.Collections.Order(StringComparer.Ordinal)];
        var statuses = await CallForEachCollectionAsync(names, name => client.GetCollectionStatusAsync(
            new GetCollectionStatusRequest { Name = name }, null, cancellationToken), cancellationToken);
        var liveCollections = FindLiveCollections(workers.Value.Workers, statuses.Select(status => status.Value));
        var rerankers = await CallIfSupportedAsync(
            "ListRerankers", () => client.ListRerankersAsync(new ListRerankersRequest(), null, cancellationToken), unsupportedCalls);
        var addresses = await CallIfSupportedAsync(
            "ListWorkersForCollection",
            () => CallForEachCollectionAsync(names, name => liveCollections.Contains(name)
                ? client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = name }, null, cancellationToken)
                : Task.FromResult(EmptyWorkerList), cancellationToken),
            unsupportedCalls);
        return new OldClusterState(
            [.. workers.Value.Workers],
            [.. rerankers?.Value.Rerankers ?? []],
            names,
            [.. statuses.Select(status => status.Value)],
            addresses?.Select(response => response.Value.GrpcAddresses.Order(StringComparer.Ordinal).ToImmutableArray()).ToImmutableArray(),
            unsupportedCalls.ToImmutable());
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
        var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [address], CallTimeout = timeout });
        await using var scope = client;
        var callOptions = new PlacementCallOptions { Consistency = Consistency.Local };
        var status = await CallIfSupportedAsync(
            "GetClusterStatus", () => client.Admin.GetClusterStatusAsync(callOptions, cancellationToken), unsupportedCalls: null);
        return status?.Value.ClusterUid;
    }

    private static HashSet<string> FindLiveCollections(IEnumerable<WorkerInfo> workers, IEnumerable<GetCollectionStatusResponse> collections)
    {
        var healthyWorkerIds = workers.Where(worker => worker.Healthy).Select(worker => ImportRequestBuilder.ParseId(worker.WorkerId)).OfType<ulong>().ToHashSet();
        return [.. collections.Where(collection => collection.Shards.Any(shard => shard.Replicas.Any(healthyWorkerIds.Contains))).Select(collection => collection.Name)];
    }

    private static async Task<T[]> CallForEachCollectionAsync<T>(
        ImmutableArray<string> names, Func<string, Task<T>> send, CancellationToken cancellationToken)
    {
        var responses = new T[names.Length];
        var parallelOptions = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentCalls, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, names.Length, parallelOptions, async (i, _) =>
            responses[i] = await send(names[i]));
        return responses;
    }

    private static async Task<T?> CallIfSupportedAsync<T>(
        string methodName, Func<Task<T>> send, ImmutableArray<string>.Builder? unsupportedCalls)
        where T : class
    {
        try
        {
            return await send();
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            unsupportedCalls?.Add(methodName);
            return null;
        }
    }
}
