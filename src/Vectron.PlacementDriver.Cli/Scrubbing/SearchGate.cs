using System.Collections.Concurrent;
using Grpc.Core;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Sends a scrub's searches one at a time, and stops all searches after a "break": a connection that ends during a
/// search. That search may have crashed the worker, and would crash the shard's other workers too. This class is
/// thread-safe.
/// </summary>
internal sealed class SearchGate(TimeProvider time, CancellationToken cancellationToken) : IDisposable
{
    // After this time without an answer, the next search may start, so that a hung worker does not hold up the others.
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim turn = new(1);
    private readonly CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly ConcurrentQueue<CopySearch> breaks = [];

    /// <summary>The searches during which a connection broke.</summary>
    public IReadOnlyCollection<CopySearch> Breaks => breaks;

    /// <summary>
    /// The workers that must not be searched; null for none. The gate never calls the list concurrently.
    /// </summary>
    public NeededWorkerList? NeededWorkers { get; init; }

    /// <summary>
    /// Whether <see cref="NeededWorkers"/> has forbidden a search, which stops all other searches too.
    /// </summary>
    public bool HasWithheldSearch { get; private set; }

    /// <summary>Cancelled by a break, by a withheld search, or by the caller's token.</summary>
    public CancellationToken Stopped => stop.Token;

    /// <summary>Sends a search when it is its turn.</summary>
    /// <exception cref="OperationCanceledException">This search or another one broke or was withheld.</exception>
    public async Task<T> RunAsync<T>(CopySearch search, Func<Task<T>> send)
    {
        await TakeTurnOrStopAsync(search);
        var answer = SendAsync(search, send);

        // Hold the turn until the answer arrives, but at most for MaxTurn. Then wait for the answer without the turn.
        // Neither wait throws: the last line of this method throws the search's error.
        await ((Task)answer).WaitAsync(MaxTurn, time, Stopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        turn.Release();
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // After a break, the call below stops the gate and throws, so the caller cannot retry the search.
        if (!breaks.IsEmpty)
        {
            await TakeTurnOrStopAsync(search);
        }

        return await answer;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        turn.Dispose();
        stop.Dispose();
    }

    // Only an I/O error on an open connection is a break. An error status that the worker sent has no underlying
    // exception, and a ConnectionError means that no connection was opened.
    private static bool IsBreak(Exception? cause) => cause switch
    {
        null => false,
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => false,
        IOException => true,
        _ => IsBreak(cause.InnerException),
    };

    // Waits for the turn, then stops the gate and throws if a search broke or is forbidden. Stopping without the turn
    // could cancel a running search, and a crash caused by that search would go unnoticed.
    private async Task TakeTurnOrStopAsync(CopySearch search)
    {
        await turn.WaitAsync(Stopped);
        if (breaks.IsEmpty && NeededWorkers is not null)
        {
            HasWithheldSearch = !await NeededWorkers.AllowsAsync(search, Stopped);
        }

        if (!breaks.IsEmpty || HasWithheldSearch)
        {
            await stop.CancelAsync();
        }

        Stopped.ThrowIfCancellationRequested();
    }

    private async Task<T> SendAsync<T>(CopySearch search, Func<Task<T>> send)
    {
        try
        {
            return await send();
        }
        catch (RpcException failure)
            when (failure.StatusCode != StatusCode.DeadlineExceeded && IsBreak(failure.Status.DebugException))
        {
            breaks.Enqueue(search);
            throw;
        }
    }
}
