using System.Runtime.ExceptionServices;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>
/// The routes of all collections, kept up to date by a background watch, so that a gateway can route without calling
/// the driver. The cache is thread-safe. Dispose it at shutdown.
/// </summary>
/// <remarks>
/// A refusal before the first table ends the watch. After the first table, the cache keeps trying until it is disposed.
/// </remarks>
public sealed class RouteCache : IAsyncDisposable
{
    private static readonly TimeSpan RevisionPollInterval = TimeSpan.FromMilliseconds(5);

    private readonly PlacementDriverClient client;
    private readonly RouteCacheOptions options;
    private readonly CancellationTokenSource stopSource = new();
    private readonly TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Only this task writes the fields below. Any thread may read them.
    private readonly Task watchTask;

    // Null until the first table arrives.
    private volatile RoutingTable? currentTable;

    // What a waiting caller must throw: either a refusal, which the next update clears, or what ended the watch.
    private volatile ExceptionDispatchInfo? refusalOrEnd;

    // Why the watch last had to move to another node. The next update clears it.
    private volatile PlacementDriverException? lastNodeFailure;

    // When a node last confirmed that the table is up to date.
    private long confirmedTimestamp;

    /// <summary>Starts watching.</summary>
    /// <param name="client">The client to watch with; must outlive this cache.</param>
    /// <param name="options">The cache's options; null for the defaults, which cover all collections.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    public RouteCache(PlacementDriverClient client, RouteCacheOptions? options = null)
    {
        this.client = client;
        this.options = options ?? new RouteCacheOptions();
        if (this.options.MaxStaleness <= this.options.ProgressInterval)
        {
            throw new ArgumentException(
                $"{nameof(RouteCacheOptions.MaxStaleness)} is {this.options.MaxStaleness}, but must be greater than "
                + $"{nameof(RouteCacheOptions.ProgressInterval)} ({this.options.ProgressInterval})",
                nameof(options));
        }

        watchTask = Task.Run(WatchAsync);
    }

    /// <summary>
    /// The time since a node last confirmed that the routing table includes every acknowledged write, not counting
    /// network delay. Null until the first table arrives. The value keeps growing while no node is up to date.
    /// </summary>
    public TimeSpan? Staleness => currentTable is null ? null : GetTimeSinceConfirmation();

    /// <summary>The latest routing table.</summary>
    /// <exception cref="StaleRoutesException">
    /// The table is older than <see cref="RouteCacheOptions.MaxStaleness"/>.
    /// </exception>
    public RoutingTable Table
    {
        get
        {
            var table = currentTable;
            if (table is not null && GetTimeSinceConfirmation() <= options.MaxStaleness)
            {
                return table;
            }

            throw new StaleRoutesException(
                Staleness, options.MaxStaleness, refusalOrEnd?.SourceException, lastNodeFailure);
        }
    }

    /// <summary>Finds the shard that owns a vector, using the newest table.</summary>
    /// <param name="collection">The collection's name.</param>
    /// <param name="vectorId">The vector's id; any string is valid.</param>
    /// <returns>Null if there is no such collection.</returns>
    /// <exception cref="StaleRoutesException">The table is older than <see cref="RouteCacheOptions.MaxStaleness"/>.</exception>
    public CollectionShard? Find(string collection, string vectorId) =>
        Table.TryFind(collection, vectorId, out var shard) ? shard : null;

    /// <summary>Waits until the first table has arrived.</summary>
    /// <exception cref="PlacementDriverException">The driver refused the watch.</exception>
    public Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) => ready.Task.WaitAsync(cancellationToken);

    /// <summary>
    /// Completes once the table has reached a revision, for example the revision of the caller's own write.
    /// </summary>
    /// <param name="revision">A revision of the cluster.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PlacementDriverException">The watch was refused, and has not resumed yet.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled, or the cache was disposed.</exception>
    public async Task WaitForRevisionAsync(long revision, CancellationToken cancellationToken = default)
    {
        while (!HasReachedRevision(revision))
        {
            refusalOrEnd?.Throw();
            await Task.Delay(RevisionPollInterval, client.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the watch.</summary>
    public async ValueTask DisposeAsync()
    {
        // The source is not disposed, so that a second call succeeds too. It has no timer, so nothing leaks.
        await stopSource.CancelAsync().ConfigureAwait(false);
        await watchTask.ConfigureAwait(false);
    }

    private TimeSpan GetTimeSinceConfirmation() => client.Time.GetElapsedTime(Volatile.Read(ref confirmedTimestamp));

    private bool HasReachedRevision(long revision) => currentTable is { } table && table.Revision >= revision;

    private async Task WatchAsync()
    {
        var builder = new RoutingTableBuilder();
        var request = new WatchRequest
        {
            Kind = WatchKind.Routes,
            Collection = options.Collection,
            ProgressIntervalMs = (int)options.ProgressInterval.TotalMilliseconds,
        };
        try
        {
            // A refusal before the first table is thrown. A later refusal is only passed to the callback.
            var responses = client.KeepWatchingAsync(
                request,
                onRefusedAndRetrying: refusal => refusalOrEnd = ExceptionDispatchInfo.Capture(refusal),
                onNodeFailed: failure => lastNodeFailure = failure,
                stopSource.Token);
            var updates = PictureUpdate.FromResponsesAsync(responses, stopSource.Token);
            await foreach (var update in updates.ConfigureAwait(false))
            {
                refusalOrEnd = null;
                lastNodeFailure = null;
                var table = builder.Apply(update);

                // Only a full snapshot or a progress message confirms that the table is up to date. After a message
                // with changes, more changes may be waiting.
                if (update.Step != WatchStep.Changes)
                {
                    Volatile.Write(ref confirmedTimestamp, client.Time.GetTimestamp());
                }

                // A reader must not see the first table before the time of its confirmation.
                currentTable = table;
                ready.TrySetResult();
            }
        }
        catch (OperationCanceledException exception)
        {
            refusalOrEnd = ExceptionDispatchInfo.Capture(exception);
            ready.TrySetCanceled();
        }
#pragma warning disable CA1031 // The watch has failed. Waiting callers get the exception, and the routes go stale.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            refusalOrEnd = ExceptionDispatchInfo.Capture(exception);
            ready.TrySetException(exception);
        }
    }
}
