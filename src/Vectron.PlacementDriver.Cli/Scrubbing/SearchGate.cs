using System.Collections.Concurrent;
using Grpc.Core;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Lets one search run at a time, and none after a connection has broken during one. A search can crash a worker, and
/// would then crash the shard's other workers too. This class is thread-safe.
/// </summary>
internal sealed class SearchGate(TimeProvider time, CancellationToken cancellationToken) : IDisposable
{
    // A worker that hangs must not hold up the others for a whole timeout.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim turn = new(1);
    private readonly CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly ConcurrentQueue<CopySearch> breaks = [];

    /// <summary>The searches during which a connection broke.</summary>
    public IReadOnlyCollection<CopySearch> Breaks => breaks;

    /// <summary>If set, each search needs its permission. It is asked for one search at a time.</summary>
    public NeededWorkerList? NeededWorkers { get; init; }

    /// <summary>Whether a search was not allowed. That stops the others too.</summary>
    public bool HasWithheldSearch { get; private set; }

    /// <summary>Cancelled by a break, by a withheld search, or by the caller's token.</summary>
    public CancellationToken Stopped => stop.Token;

    /// <summary>Sends a search when it is its turn.</summary>
    /// <exception cref="OperationCanceledException">This search or another one broke or was withheld.</exception>
    public async Task<T> RunAsync<T>(CopySearch search, Func<Task<T>> send)
    {
        await TakeTurnOrStopAsync(search);
        var answer = SendAsync(search, send);
        await ((Task)answer).WaitAsync(Patience, time, Stopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        turn.Release();
        await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

    // The worker's own errors have no local cause, and a refused connection has no I/O error.
    private static bool IsBreak(Exception? cause) => cause switch
    {
        null => false,
        HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => false,
        IOException => true,
        _ => IsBreak(cause.InnerException),
    };

    // Stopping needs the turn too. Otherwise it could cancel a search that is crashing another worker, unnoticed.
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
