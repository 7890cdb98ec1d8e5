using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Reads a running driver through ordinary client calls. It changes nothing: it never registers as a worker or sends
/// heartbeats.
/// </summary>
internal static class FormerDriver
{
    private const int MaxConcurrentCalls = 16;

    // The answer to assume for a collection without a live replica. The real call would only return UNAVAILABLE.
    private static readonly PlacementAnswer<ListWorkersForCollectionResponse> NoWorkers = new(new ListWorkersForCollectionResponse(), "", 0);

    /// <summary>Reads the cluster from one node.</summary>
    /// <param name="address">host:port, plain text.</param>
    /// <param name="timeout">The timeout of each call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <exception cref="PlacementDriverException">The node does not answer, or refuses a call.</exception>
    public static async Task<FormerCluster> ReadAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [address], CallTimeout = timeout });
        await using var scope = client;
        var unsupported = ImmutableArray.CreateBuilder<string>();
        var workers = await client.ListWorkersAsync(new ListWorkersRequest(), null, cancellationToken);
        var collectionList = await client.ListCollectionsAsync(new ListCollectionsRequest(), null, cancellationToken);
        ImmutableArray<string> names = [.. collectionList.Value.Collections.Order(StringComparer.Ordinal)];
        var statuses = await ForEachAsync(names, name => client.GetCollectionStatusAsync(
            new GetCollectionStatusRequest { Name = name }, null, cancellationToken), cancellationToken);
        var liveCollections = FindLiveCollections(workers.Value.Workers, statuses.Select(status => status.Value));
        var rerankers = await IfSupportedAsync(
            "ListRerankers", () => client.ListRerankersAsync(new ListRerankersRequest(), null, cancellationToken), unsupported);
        var addresses = await IfSupportedAsync(
            "ListWorkersForCollection",
            () => ForEachAsync(names, name => liveCollections.Contains(name)
                ? client.ListWorkersForCollectionAsync(new ListWorkersForCollectionRequest { Collection = name }, null, cancellationToken)
                : Task.FromResult(NoWorkers), cancellationToken),
            unsupported);
        return new FormerCluster(
            [.. workers.Value.Workers],
            [.. rerankers?.Value.Rerankers ?? []],
            names,
            [.. statuses.Select(status => status.Value)],
            addresses?.Select(answer => answer.Value.GrpcAddresses.Order(StringComparer.Ordinal).ToImmutableArray()).ToImmutableArray(),
            unsupported.ToImmutable());
    }

    /// <summary>The unique id of a node's cluster; null if the old driver does not support cluster ids.</summary>
    /// <param name="address">host:port, plain text.</param>
    /// <param name="timeout">The timeout of the call.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    /// <exception cref="PlacementDriverException">The node does not answer, or refuses the call.</exception>
    public static async Task<string?> ClusterUidAsync(string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [address], CallTimeout = timeout });
        await using var scope = client;
        var call = new PlacementCallOptions { Consistency = Consistency.Local };
        var status = await IfSupportedAsync(
            "GetClusterStatus", () => client.Admin.GetClusterStatusAsync(call, cancellationToken), unsupported: null);
        return status?.Value.ClusterUid;
    }

    private static HashSet<string> FindLiveCollections(IEnumerable<WorkerInfo> workers, IEnumerable<GetCollectionStatusResponse> collections)
    {
        var healthy = workers.Where(worker => worker.Healthy).Select(worker => ImportParts.IdOf(worker.WorkerId)).OfType<ulong>().ToHashSet();
        return [.. collections.Where(collection => collection.Shards.Any(shard => shard.Replicas.Any(healthy.Contains))).Select(collection => collection.Name)];
    }

    private static async Task<T[]> ForEachAsync<T>(
        ImmutableArray<string> names, Func<string, Task<T>> send, CancellationToken cancellationToken)
    {
        var answers = new T[names.Length];
        var limits = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentCalls, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, names.Length, limits, async (i, _) =>
            answers[i] = await send(names[i]));
        return answers;
    }

    private static async Task<T?> IfSupportedAsync<T>(
        string call, Func<Task<T>> send, ImmutableArray<string>.Builder? unsupported)
        where T : class
    {
        try
        {
            return await send();
        }
        catch (PlacementDriverException failure) when (failure.StatusCode == StatusCode.Unimplemented)
        {
            unsupported?.Add(call);
            return null;
        }
    }
}
