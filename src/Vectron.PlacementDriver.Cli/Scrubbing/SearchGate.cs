using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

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
        var answer = SendAndRecordBreakAsync(search, send);

        // Hold the turn until the answer arrives, but at most for MaxTurn.
        var answerOrTimeout = answer.WaitAsync(MaxTurn, time, Stopped);
        await WaitWithoutThrowing(answerOrTimeout);
        turn.Release();

        // If this or any other search broke, stop instead of throwing the search's error, which the caller would retry.
        await WaitWithoutThrowing(answer);
        if (!breaks.IsEmpty)
        {
            // Another search may have started since the turn was released. Wait until its turn is over.
            await turn.WaitAsync(Stopped);
            await StopAndKeepTurnAsync();
            throw new OperationCanceledException(Stopped);
        }

        return await answer;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        turn.Dispose();
        stop.Dispose();
    }

    // Waits for the turn. If any search broke, or this search is forbidden, it then stops the gate and throws.
    private async Task TakeTurnOrStopAsync(CopySearch search)
    {
        await turn.WaitAsync(Stopped);
        if (breaks.IsEmpty && NeededWorkers is not null)
        {
            var isAllowed = await NeededWorkers.AllowsAsync(search, Stopped);
            HasWithheldSearch = !isAllowed;
        }

        // Look at the breaks again, because a slow search may have broken during the call above.
        if (!breaks.IsEmpty || HasWithheldSearch)
        {
            await StopAndKeepTurnAsync();
        }

        Stopped.ThrowIfCancellationRequested();
    }

    // The caller must hold the turn. Otherwise stopping could cancel a running search, and a crash caused by that
    // search would go unnoticed. The turn is never released again, so no further search starts.
    private Task StopAndKeepTurnAsync() => stop.CancelAsync();

    private async Task<T> SendAndRecordBreakAsync<T>(CopySearch search, Func<Task<T>> send)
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
