using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Passes a leader's stream of appends to the <see cref="AppendGate"/>. Requests that arrive during a write are merged
/// and flushed together.
/// </summary>
internal static class AppendStreamReceiver
{
    // The leader has only a few requests in flight, so this limit is rarely reached.
    private const int MaxMergedRequests = 64;
    private const int MaxMergedEntries = 1_024;

    /// <summary>Answers every request in turn until the leader or <paramref name="cancellationToken"/> ends the stream.</summary>
    /// <param name="requests">The leader's requests.</param>
    /// <param name="responses">The responses to the leader.</param>
    /// <param name="verify">Checks each request as it arrives, before it is merged.</param>
    /// <param name="appendAsync">Handles one append, which may consist of several merged requests.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="RpcException">
    /// <paramref name="verify"/> or <paramref name="appendAsync"/> refused an append, which ends the stream.
    /// </exception>
    public static async Task RunAsync(
        IAsyncStreamReader<AppendEntriesRequest> requests, IAsyncStreamWriter<AppendEntriesResponse> responses,
        Action<AppendEntriesRequest> verify, Func<AppendEntriesRequest, Task<AppendEntriesResponse>> appendAsync,
        CancellationToken cancellationToken)
    {
        using var readCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        // This is always the read of the first request that has not been taken yet. It runs while an append is written.
        var nextRead = ReadAsync(requests, verify, readCancellation.Token);
        try
        {
            while (await nextRead)
            {
                var request = requests.Current;
                var mergedCount = 1;
                nextRead = ReadAsync(requests, verify, readCancellation.Token);

                // Merge only requests that have already arrived, so the await never waits. A read that is not merged
                // stays in nextRead: the outer loop then finds the stream's end, or the start of the next append.
                while (mergedCount < MaxMergedRequests && nextRead.IsCompletedSuccessfully)
                {
                    var isMerged = await nextRead && TryMerge(request, requests.Current);
                    if (!isMerged)
                    {
                        break;
                    }

                    mergedCount++;
                    nextRead = ReadAsync(requests, verify, readCancellation.Token);
                }

                // The leader expects one response for each request, so merged requests all get the same response.
                var response = await appendAsync(request);
                for (var i = 0; i < mergedCount; i++)
                {
                    await responses.WriteAsync(response, cancellationToken);
                }
            }
        }
        finally
        {
            // Kestrel reuses HTTP/2 streams: a read that is left pending would make the next call on the stream fail.
            await readCancellation.CancelAsync();
            await ((Task)nextRead).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<bool> ReadAsync(
        IAsyncStreamReader<AppendEntriesRequest> requests, Action<AppendEntriesRequest> verify,
        CancellationToken cancellationToken)
    {
        var hasRequest = await requests.MoveNext(cancellationToken);
        if (hasRequest)
        {
            verify(requests.Current);
        }

        return hasRequest;
    }

    /// <summary>
    /// Merges the next request into the first. Returns false if they are not consecutive, if they have too many entries
    /// together, or if the first is already larger than a chunk.
    /// </summary>
    public static bool TryMerge(AppendEntriesRequest request, AppendEntriesRequest next)
    {
        var count = request.Entries.Count;
        var lastTerm = count == 0 ? request.PrevTerm : request.Entries[^1].Term;
        var isLaterInSameTerm = next.Term == request.Term && next.Sequence > request.Sequence;
        var continuesEntries = next.PrevIndex == request.PrevIndex + count && next.PrevTerm == lastTerm;
        if (!isLaterInSameTerm || !continuesEntries)
        {
            return false;
        }

        if (count + next.Entries.Count > MaxMergedEntries || request.CalculateSize() > PeerChannel.ChunkSize)
        {
            return false;
        }

        request.Entries.Add(next.Entries);
        if (request.Traceparent.Length == 0)
        {
            request.Traceparent = next.Traceparent;
        }

        request.Sequence = next.Sequence;
        request.CommitIndex = Math.Max(request.CommitIndex, next.CommitIndex);
        return true;
    }
}
