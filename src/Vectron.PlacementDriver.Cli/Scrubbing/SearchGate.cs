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

    // Only the holder of the turn may start a search or stop the gate. A stop without the turn could cancel a running
    // search, and a crash caused by that search would go unnoticed. Whoever stops the gate keeps the turn for ever.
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
        await turn.WaitAsync(Stopped);
        await StopIfMustNotSendAsync(search);
        var answer = SendAndRecordBreakAsync(search, send);
        await WaitAtMostOneTurnAsync(answer);
        turn.Release();

        return await GetAnswerUnlessAnySearchBrokeAsync(answer);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        turn.Dispose();
        stop.Dispose();
    }

    // Stops the gate and throws if any search broke, or if this search is forbidden.
    private async Task StopIfMustNotSendAsync(CopySearch search)
    {
        if (breaks.IsEmpty && NeededWorkers is not null)
        {
            var isAllowed = await NeededWorkers.AllowsAsync(search, Stopped);
            HasWithheldSearch = !isAllowed;
        }

        // Look at the breaks again, because a slow search may have broken during the call above.
        if (!breaks.IsEmpty || HasWithheldSearch)
        {
            await StopAndThrowAsync();
        }

        // The caller's token may have been cancelled meanwhile.
        Stopped.ThrowIfCancellationRequested();
    }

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

    private ConfiguredTaskAwaitable WaitAtMostOneTurnAsync<T>(Task<T> answer) =>
        WaitWithoutThrowing(answer.WaitAsync(MaxTurn, time, Stopped));

    // After a break, this throws a cancellation instead of the search's own error, which the caller would retry.
    private async Task<T> GetAnswerUnlessAnySearchBrokeAsync<T>(Task<T> answer)
    {
        await WaitWithoutThrowing(answer);
        if (!breaks.IsEmpty)
        {
            // Stopping needs the turn, which another search may have taken by now.
            await turn.WaitAsync(Stopped);
            await StopAndThrowAsync();
        }

        return await answer;
    }

    private async Task StopAndThrowAsync()
    {
        await stop.CancelAsync();
        throw new OperationCanceledException(Stopped);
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
