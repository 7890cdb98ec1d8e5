using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Sends a scrub's searches one at a time, and stops all searches after a "break": a connection that ends during a
/// search. That search may have crashed the worker, and would crash the shard's other workers too. Searches overlap
/// only if one takes longer than a second. This class is thread-safe.
/// </summary>
internal sealed class SearchGate(TimeProvider time, CancellationToken cancellationToken) : IDisposable
{
    // After this time without an answer, the next search may start, so that a hung worker does not hold up the others.
    private static readonly TimeSpan MaxTurn = TimeSpan.FromSeconds(1);

    // Only the holder of the turn may start a search or stop the gate.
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
        var answer = SendAndQueueBreakAsync(search, send);
        await WaitWithoutThrowing(answer.WaitAsync(MaxTurn, time, Stopped));
        turn.Release();

        // A slow search goes on without the turn.
        await WaitWithoutThrowing(answer);
        if (!breaks.IsEmpty)
        {
            // Another search may have started since the turn was released, so take the turn again.
            await turn.WaitAsync(Stopped);

            // This throws a cancellation instead of the search's own error, which the caller would retry.
            await StopAndKeepTurnAsync();
        }

        return await answer;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        turn.Dispose();
        stop.Dispose();
    }

    private async Task TakeTurnOrStopAsync(CopySearch search)
    {
        await turn.WaitAsync(Stopped);
        if (breaks.IsEmpty && NeededWorkers is not null)
        {
            var isAllowed = await NeededWorkers.AllowsAsync(search, Stopped);
            HasWithheldSearch = !isAllowed;
        }

        // A slow search can break at any time, even during the call above.
        if (!breaks.IsEmpty || HasWithheldSearch)
        {
            await StopAndKeepTurnAsync();
        }

        // The caller's token may have been cancelled meanwhile.
        Stopped.ThrowIfCancellationRequested();
    }

    // Always throws. The caller must hold the turn, or the stop could cancel a running search and hide the crash that
    // it causes. The turn is never released, because no search may follow.
    private async Task StopAndKeepTurnAsync()
    {
        await stop.CancelAsync();
        throw new OperationCanceledException(Stopped);
    }

    // A break is only queued here. The next search that starts or finishes sees it, and stops the gate.
    private async Task<T> SendAndQueueBreakAsync<T>(CopySearch search, Func<Task<T>> send)
    {
        try
        {
            return await send();
        }
        catch (RpcException failure) when (IsBreak(failure))
        {
            breaks.Enqueue(search);
            throw;
        }
    }

    private static bool IsBreak(RpcException failure) =>
        failure.StatusCode != StatusCode.DeadlineExceeded && IsErrorOfOpenConnection(failure.Status.DebugException);

    private static bool IsErrorOfOpenConnection(Exception? cause) => cause switch
    {
        // There is no I/O error among the causes. An error status that the worker sent has no cause at all.
        null => false,

        // No connection was opened.
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => false,
        IOException => true,
        _ => IsErrorOfOpenConnection(cause.InnerException),
    };

    private static ConfiguredTaskAwaitable WaitWithoutThrowing(Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
