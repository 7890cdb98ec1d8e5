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
    // A ping asks for this vector, which need not exist.
    private const string PingId = "0";

    private bool wasPinged;

    /// <summary>The copy as the driver described it.</summary>
    public CopyDescription Copy => copy;

    /// <summary>
    /// Why the copy could not be checked; null if nothing has failed. An obstacle that the driver reported counts as a
    /// failure from the start.
    /// </summary>
    public string? Failure { get; private set; } = NullIfEmpty(copy.Obstacle);

    /// <summary>How the copy compares with the sample.</summary>
    public CopyFindings Findings { get; set; } = new();

    /// <summary>The ids that this replica's searches contributed to the sample.</summary>
    public HashSet<string> FoundIds { get; } = new(StringComparer.Ordinal);

    /// <summary>How well the replica's searches find the vectors that it stores.</summary>
    public SearchRecall Recall { get; set; }

    /// <summary>Whether the replica has failed the <see cref="OldVectorCheck"/>.</summary>
    public bool MissesOldVectors { get; set; }

    // If the check did not finish, keep what the driver has recorded about the copy's search index.
    private bool HasPoorIndex =>
        Failure is null ? MissesOldVectors || Recall.IsPoor(wasPoor: copy.PoorIndex) : copy.PoorIndex;

    /// <summary>
    /// Calls <c>GetVector</c> to check that the copy answers. If not, sets <see cref="Failure"/>. A search-only worker
    /// always refuses this call, and its refusal counts as an answer.
    /// </summary>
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
        var response = await TryCallAsync(
            "Search", token => worker.SearchAsync(search, token), normalError: null, cancellationToken);
        return response?.Ids ?? [];
    }

    /// <summary>Reads a vector with a linearizable read.</summary>
    /// <returns>Null if the copy lacks the vector or is search-only, and after a <see cref="Failure"/>.</returns>
    public async Task<Vector?> GetAsync(string id, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, Id = id };
        var normalError = copy.SearchOnly ? StatusCode.FailedPrecondition : StatusCode.NotFound;
        var response = await TryCallAsync(
            "GetVector", token => worker.GetAsync(request, token), normalError, cancellationToken);
        return response?.Vector;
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
        NullIfEmpty(copy.Reason),
        Recall.Sought,
        Recall.Found,
        HasPoorIndex)
    {
        MissesOldVectors = MissesOldVectors,
    };

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;

    private CopyStatus GetStatus() => this switch
    {
        { Findings.Missing.Count: > 0 } => CopyStatus.Lacking,
        { Findings.Stale.Count: > 0 } => CopyStatus.Stale,
        { Failure: not null } => CopyStatus.Unchecked,
        { HasPoorIndex: true } => CopyStatus.PoorIndex,
        { Findings.Differing.Count: > 0 } => CopyStatus.Differs,
        _ => CopyStatus.Ok,
    };

    // Returns null if the call fails. Any status other than normalError is also recorded as the Failure.
    private async Task<T?> TryCallAsync<T>(
        string method,
        Func<CancellationToken, Task<T>> call,
        StatusCode? normalError,
        CancellationToken cancellationToken)
        where T : class
    {
        if (Failure is not null)
        {
            return null;
        }

        try
        {
            return await call(cancellationToken);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (failure.StatusCode != normalError)
            {
                var detail = failure.Status.Detail.Length > 0 ? $": {failure.Status.Detail}" : "";
                RecordFailure($"{method} failed with {failure.StatusCode}{detail}");
            }

            return null;
        }
    }
}
