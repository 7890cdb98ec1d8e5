using System.Diagnostics;
using Grpc.Core;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

// The calls to the worker. Each has a deadline, because the worker refuses a read without one.
internal sealed partial class LabWorker
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    // A crash breaks the connection a moment before the exit can be seen.
    private static readonly TimeSpan ExitDelay = TimeSpan.FromSeconds(1);

    // While a shard is expected to be unavailable, a failed call does not wait for an exit.
    private volatile bool isAwaitingShard;

    private WorkerService.WorkerServiceClient Client =>
        new(channel ?? throw new InvalidOperationException($"worker {Id} is stopped"));

    public Task WriteAsync(ulong shard, Point point)
    {
        var request = new StoreRequest { ShardId = shard, ShardEpoch = GetEpoch(shard), Vector = point };
        return WriteAsync("a write", shard, options => Client.StoreVectorAsync(request, options));
    }

    /// <summary>Writes points in one batch, which is one log entry.</summary>
    public Task WriteAllAsync(ulong shard, IEnumerable<Point> points)
    {
        var request = new BatchStoreRequest { ShardId = shard, ShardEpoch = GetEpoch(shard), Vectors = { points } };
        return WriteAsync("a batch", shard, options => Client.BatchStoreVectorAsync(request, options));
    }

    /// <summary>Sends one batch, and returns whether the worker has acknowledged it in time.</summary>
    public async Task<bool> TryWriteAllAsync(ulong shard, IEnumerable<Point> points, TimeSpan timeout)
    {
        var request = new BatchStoreRequest { ShardId = shard, ShardEpoch = GetEpoch(shard), Vectors = { points } };
        var (_, status) = await CallAsync(options => Client.BatchStoreVectorAsync(request, options), timeout);
        return status.StatusCode == StatusCode.OK;
    }

    public Task DeleteAsync(ulong shard, string id) => WriteAsync("a delete", shard, options =>
        Client.DeleteVectorAsync(new IdRequest { ShardId = shard, ShardEpoch = GetEpoch(shard), Id = id }, options));

    /// <summary>Returns how many of the ids the shard's store holds.</summary>
    public async Task<int> CountStoredAsync(ulong shard, IEnumerable<string> ids)
    {
        var count = 0;
        foreach (var id in ids)
        {
            count += await GetAsync(shard, id) is null ? 0 : 1;
        }

        return count;
    }

    /// <summary>
    /// Searches linearizably. It repeats the call until it succeeds, because an election may be running.
    /// </summary>
    public async Task<SearchResponse> SearchAsync(ulong shard, float[] vector, int k = 100)
    {
        SearchResponse? hits = null;
        await lab.WaitUntilAsync($"worker {Id} answers a search of shard {shard}", async () =>
        {
            (hits, _) = await CallSearchAsync(shard, vector, k, linearizable: true, SearchTimeout);
            return hits is not null;
        });
        return hits!;
    }

    /// <summary>Sends one search, which the worker may refuse but must answer. Returns null for a refusal.</summary>
    public async Task<SearchResponse?> TrySearchAsync(ulong shard, float[] vector, int k, bool linearizable)
    {
        var stopwatch = Stopwatch.StartNew();
        var (hits, status) = await CallSearchAsync(shard, vector, k, linearizable, SearchTimeout);

        // The worker may notice the deadline first, and report it as another error.
        var hasFailedLate = hits is null && stopwatch.Elapsed >= SearchTimeout - ExitDelay;
        return status.StatusCode == StatusCode.DeadlineExceeded || hasFailedLate
            ? throw new UntestedException($"worker {Id} left a search of shard {shard} unanswered")
            : hits;
    }

    /// <summary>Searches a collection linearizably by its name, as a gateway that fans out does.</summary>
    public async Task<SearchResponse> SearchByNameAsync(string collection, float[] vector, int k)
    {
        var request = new SearchRequest { Collection = collection, Vector = { vector }, K = k, Linearizable = true };
        var (hits, status) = await CallAsync(options => Client.SearchAsync(request, options), SearchTimeout);
        return hits ?? throw new UntestedException(
            $"a search by name on worker {Id} ended with {status.StatusCode} {status.Detail}".TrimEnd());
    }

    /// <summary>Returns a stored point, or null. It repeats the call, because an election may follow a join.</summary>
    public async Task<Point?> GetAsync(ulong shard, string id)
    {
        var request = new IdRequest { ShardId = shard, ShardEpoch = GetEpoch(shard), Id = id };
        GetResponse? response = null;
        await lab.WaitUntilAsync($"worker {Id} answers a get of shard {shard}", async () =>
        {
            (response, var status) = await CallAsync(options => Client.GetVectorAsync(request, options), ProbeTimeout);
            return status.StatusCode is StatusCode.OK or StatusCode.NotFound;
        });
        return response?.Vector;
    }

    private ulong GetEpoch(ulong shard) => record.Shards.GetValueOrDefault(shard)?.Epoch ?? ListedShard.FirstEpoch;

    private async Task WriteAsync(string kind, ulong shard, Func<CallOptions, AsyncUnaryCall<EmptyResponse>> start)
    {
        var (_, status) = await CallAsync(start, WriteTimeout);
        if (status.StatusCode != StatusCode.OK)
        {
            throw new UntestedException(
                $"{kind} in shard {shard} of worker {Id} ended with {status.StatusCode} {status.Detail}".TrimEnd());
        }
    }

    private Task<(SearchResponse? Response, Status Status)> CallSearchAsync(
        ulong shard, float[] vector, int k, bool linearizable, TimeSpan timeout)
    {
        var request = new SearchRequest
        {
            ShardId = shard,
            ShardEpoch = GetEpoch(shard),
            Vector = { vector },
            K = k,
            Linearizable = linearizable,
        };
        return CallAsync(options => Client.SearchAsync(request, options), timeout);
    }

    private async Task<(T? Response, Status Status)> CallAsync<T>(
        Func<CallOptions, AsyncUnaryCall<T>> start, TimeSpan timeout)
        where T : class
    {
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + timeout;
        try
        {
            using var call = start(new CallOptions(deadline: deadline, cancellationToken: lab.Closing));
            return (await call, Status.DefaultSuccess);
        }
        catch (RpcException failure)
        {
            lab.Closing.ThrowIfCancellationRequested();

            // The library reports some broken connections as INTERNAL, with their cause attached.
            var isBroken = failure is { StatusCode: StatusCode.Internal, Status.DebugException: not null };
            if (failure.StatusCode == StatusCode.Unavailable || isBroken)
            {
                await WaitForExitAsync(isAwaitingShard ? TimeSpan.Zero : ExitDelay);
                ThrowIfExited();
            }

            return (null, failure.Status);
        }
    }
}
