using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Reads one copy of a shard, and collects the scrub findings for that copy. After a failed call, the probe makes no
/// further calls.
/// </summary>
internal sealed class CopyProbe(ShardCopies shard, CopyDescription copy, WorkerConnection worker)
{
    // A ping reads this vector. The vector need not exist, because NOT_FOUND also shows that the worker answers.
    private const string PingId = "0";

    private bool wasPinged;

    /// <summary>The copy as the driver described it.</summary>
    public CopyDescription Copy => copy;

    /// <summary>Why the copy could not be checked; null if nothing has failed.</summary>
    public string? Failure { get; private set; } = copy.Obstacle.Length > 0 ? copy.Obstacle : null;

    /// <summary>How the copy compares with the sample.</summary>
    public CopyFindings Findings { get; set; } = new();

    /// <summary>The ids that this replica's searches contributed to the sample.</summary>
    public HashSet<string> FoundIds { get; } = new(StringComparer.Ordinal);

    /// <summary>How well the replica's searches find the vectors that it stores.</summary>
    public SearchRecall Recall { get; set; }

    // If the check did not finish, keep what the driver has recorded about the copy's search index.
    private bool HasPoorIndex => Failure is null ? Recall.IsPoor(copy.PoorIndex) : copy.PoorIndex;

    /// <summary>Calls <c>GetVector</c> to check that the copy answers. If not, sets <see cref="Failure"/>.</summary>
    public async Task PingAsync(CancellationToken cancellationToken)
    {
        await GetAsync(PingId, cancellationToken);
        wasPinged = true;
    }

    /// <summary>Searches the copy. The search is linearizable unless the worker is search-only.</summary>
    /// <returns>The ids, nearest first; empty after a <see cref="Failure"/>.</returns>
    public async Task<IReadOnlyList<string>> SearchAsync(IEnumerable<float> query, int k, CancellationToken cancellationToken)
    {
        // Ping before the first search, to find a worker that is already stopped. A port forwarder in front of such a
        // worker accepts the connection and then closes it, which would look as if the search had crashed the worker.
        if (!wasPinged)
        {
            await PingAsync(cancellationToken);
        }

        var search = new CopySearch(shard, copy, query, k);
        var response = await TryCallAsync("Search", token => worker.SearchAsync(search, token), cancellationToken);
        return response?.Ids ?? [];
    }

    /// <summary>Reads a vector from a replica with a linearizable read.</summary>
    /// <returns>Null if the replica lacks the vector, or after a <see cref="Failure"/>.</returns>
    public async Task<Vector?> GetAsync(string id, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, Id = id };
        return (await TryCallAsync("GetVector", token => worker.GetAsync(request, token), cancellationToken))?.Vector;
    }

    /// <summary>Records a failure, which stops all further calls to the copy. Only the first reason is kept.</summary>
    public void RecordFailure(string reason) => Failure ??= reason;

    /// <summary>Summarizes the findings.</summary>
    public CopyResult ToResult() => new(
        shard.ShardId,
        copy.WorkerId,
        copy.GrpcAddress,
        copy.SearchOnly,
        GetStatus(),
        Findings.Sampled,
        Findings.HeldPercent,
        [.. Findings.Missing.Order(StringComparer.Ordinal)],
        [.. Findings.Stale.Order(StringComparer.Ordinal)],
        [.. Findings.Differing.Order(StringComparer.Ordinal)],
        Failure,
        copy.Marked,
        copy.Reason.Length > 0 ? copy.Reason : null,
        Recall.Sought,
        Recall.Found,
        HasPoorIndex);

    private CopyStatus GetStatus() => this switch
    {
        { Findings.Missing.Count: > 0 } => CopyStatus.Lacking,
        { Findings.Stale.Count: > 0 } => CopyStatus.Stale,
        { Failure: not null } => CopyStatus.Unchecked,
        { HasPoorIndex: true } => CopyStatus.PoorIndex,
        { Findings.Differing.Count: > 0 } => CopyStatus.Differs,
        _ => CopyStatus.Ok,
    };

    private async Task<T?> TryCallAsync<T>(
        string method, Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return Failure is null ? await call(cancellationToken) : null;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // Two errors of GetVector are normal answers: a replica lacks the vector, or a search-only worker refuses
            // the call, as it always does.
            var normalCode = copy.SearchOnly ? StatusCode.FailedPrecondition : StatusCode.NotFound;
            var isGetVector = typeof(T) == typeof(GetVectorResponse);
            var isNormalAnswer = isGetVector && failure.StatusCode == normalCode;
            if (!isNormalAnswer)
            {
                RecordFailure($"{method} failed with {failure.StatusCode}{(failure.Status.Detail.Length > 0 ? $": {failure.Status.Detail}" : "")}");
            }

            return null;
        }
    }
}
