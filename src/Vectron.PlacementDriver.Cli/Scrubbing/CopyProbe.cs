using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using WorkerService = Vectron.PlacementDriver.Protocol.Worker.V1.WorkerService;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Reads one copy of a shard, and collects the scrub findings for that copy. After a failed call, the probe makes no
/// further calls.
/// </summary>
internal sealed class CopyProbe(ShardCopies shard, CopyDescription copy, WorkerConnection worker)
{
    /// <summary>The copy as the driver described it.</summary>
    public CopyDescription Copy => copy;

    /// <summary>Why the copy could not be checked; null if nothing has failed.</summary>
    public string? Failure { get; private set; } = copy.Obstacle.Length > 0 ? copy.Obstacle : null;

    /// <summary>Sampled vectors that the copy lacks.</summary>
    public MismatchedVectors Missing { get; } = new();

    /// <summary>
    /// Sampled vectors that have a different value in this copy, or should have been deleted from it.
    /// </summary>
    public MismatchedVectors Stale { get; } = new();

    /// <summary>The number of sampled vectors that were checked in this copy.</summary>
    public int Sampled { get; set; }

    /// <summary>Whether any search of the copy has returned an id.</summary>
    public bool HasReturnedSearchResults { get; private set; }

    /// <summary>Searches the copy. The search is linearizable unless the worker is search-only.</summary>
    /// <returns>The ids, nearest first; empty after a <see cref="Failure"/>.</returns>
    public async Task<IReadOnlyList<string>> SearchAsync(IEnumerable<float> query, int k, CancellationToken cancellationToken)
    {
        var request = new SearchRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, Vector = { query }, K = k, Linearizable = !copy.SearchOnly };
        var ids = (await TryCallAsync("Search", (client, options) => client.SearchAsync(request, options), cancellationToken))?.Ids ?? [];
        HasReturnedSearchResults |= ids.Count > 0;
        return ids;
    }

    /// <summary>Reads a vector from a replica with a linearizable read.</summary>
    /// <returns>Null if the replica lacks the vector, or after a <see cref="Failure"/>.</returns>
    public async Task<Vector?> GetAsync(string id, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, Id = id };
        return (await TryCallAsync("GetVector", (client, options) => client.GetVectorAsync(request, options), cancellationToken))?.Vector;
    }

    /// <summary>Records a failure, which stops all further calls to the copy. Only the first reason is kept.</summary>
    public void RecordFailure(string reason) => Failure ??= reason;

    /// <summary>Summarizes the findings.</summary>
    public CopyResult ToResult() => new(
        shard.ShardId,
        copy.WorkerId,
        copy.GrpcAddress,
        copy.SearchOnly,
        Missing.HasAny ? CopyStatus.Lacking : Stale.HasAny ? CopyStatus.Stale : Failure is null ? CopyStatus.Ok : CopyStatus.Unchecked,
        Sampled,
        Missing.Count,
        Stale.Count,
        [.. Missing.HasAny ? Missing.Examples : Stale.Examples],
        Failure,
        copy.Marked);

    private async Task<T?> TryCallAsync<T>(
        string method, Func<WorkerService.WorkerServiceClient, CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return Failure is null ? await worker.ReadAsync(call, cancellationToken) : null;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (failure.StatusCode != StatusCode.NotFound || typeof(T) != typeof(GetVectorResponse))
            {
                RecordFailure($"{method} failed with {failure.StatusCode}{(failure.Status.Detail.Length > 0 ? $": {failure.Status.Detail}" : "")}");
            }

            return null;
        }
    }
}
