using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Reads one copy of a shard. After a failed call, the probe makes no further calls.</summary>
internal sealed class CopyProbe(ShardCopies shard, CopyDescription copy, WorkerConnection worker)
{
    // A ping asks for this vector, which need not exist.
    private const string PingId = "0";

    private bool wasPinged;

    /// <summary>What the scrub has learned about the copy.</summary>
    public CopyCheck Check { get; } = new(shard.ShardId, copy);

    /// <inheritdoc cref="CopyCheck.Copy"/>
    public CopyDescription Copy => copy;

    /// <inheritdoc cref="CopyCheck.Failure"/>
    public string? Failure => Check.Failure;

    /// <summary>
    /// Calls <c>GetVector</c> to check that the copy answers. If not, sets <see cref="Failure"/>. A search-only worker
    /// may refuse this call, and its refusal counts as an answer.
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
            "Search", token => worker.SearchAsync(search, token), isAnswer: _ => false, cancellationToken);
        return response?.Ids ?? [];
    }

    /// <summary>Reads a vector with a linearizable read.</summary>
    /// <returns>Null if the copy lacks the vector or refuses all gets, and after a <see cref="Failure"/>.</returns>
    public async Task<Vector?> GetAsync(string id, CancellationToken cancellationToken)
    {
        var request = new GetVectorRequest { ShardId = shard.ShardId, ShardEpoch = shard.Epoch, Id = id };
        var response = await TryCallAsync(
            "GetVector", token => worker.GetAsync(request, token), IsAnswer, cancellationToken);
        return response?.Vector;

        bool IsAnswer(StatusCode code) =>
            code == StatusCode.NotFound || (code == StatusCode.FailedPrecondition && copy.SearchOnly);
    }

    // Returns null if the call fails. Any status that is no answer is also recorded as the Failure.
    private async Task<T?> TryCallAsync<T>(
        string method,
        Func<CancellationToken, Task<T>> call,
        Predicate<StatusCode> isAnswer,
        CancellationToken cancellationToken)
        where T : class
    {
        if (Failure is not null)
        {
            return null;
        }

        for (var retries = 0; ; retries++)
        {
            try
            {
                return await call(cancellationToken);
            }
            catch (RpcException failure)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (isAnswer(failure.StatusCode))
                {
                    return null;
                }

                var refusesEpoch = failure.StatusCode == StatusCode.FailedPrecondition;
                if (!refusesEpoch || !await worker.WaitForEpochAsync(retries, cancellationToken))
                {
                    var detail = ConnectionErrors.GetPlainDetail(failure) is { Length: > 0 } text ? $": {text}" : "";
                    Check.RecordFailure($"{method} failed with {failure.StatusCode}{detail}");
                    return null;
                }
            }
        }
    }
}
