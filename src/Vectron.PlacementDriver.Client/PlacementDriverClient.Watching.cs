using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Calls that stream the cluster's state.</content>
public sealed partial class PlacementDriverClient
{
    /// <summary>
    /// Watches the cluster until cancelled. The stream starts with a snapshot, and then delivers every change in order
    /// and exactly once. If a node fails, stops responding or cannot confirm that it is up to date, the watch resumes
    /// on the next node, from the last revision that it received. If the missed changes are no longer available, a new
    /// snapshot is sent.
    /// </summary>
    /// <param name="request">What to watch. Set a revision to resume an earlier watch.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <returns>An endless stream.</returns>
    /// <exception cref="PlacementDriverException">The driver refused the request.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled.</exception>
    public IAsyncEnumerable<WatchResponse> WatchAsync(WatchRequest request, CancellationToken cancellationToken = default) =>
        new WatchStream(runner.Nodes, options, Time).RunAsync(request, cancellationToken);

    /// <summary>
    /// Watches the cluster and yields a complete snapshot (a <see cref="ClusterPicture"/>) for each update, together
    /// with the changes since the previous snapshot.
    /// </summary>
    /// <inheritdoc cref="WatchAsync(WatchRequest, CancellationToken)"/>
    public IAsyncEnumerable<PictureUpdate> WatchPicturesAsync(
        WatchRequest request, CancellationToken cancellationToken = default) =>
        PictureUpdate.FromResponsesAsync(WatchAsync(request, cancellationToken), cancellationToken);

    /// <summary>Watches the cluster like the other overload, and reports why the watch has to resume on another node.</summary>
    /// <param name="request">What to watch.</param>
    /// <param name="onNodeFailed">Called each time a node fails or cannot be reached. The watch continues.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <inheritdoc cref="WatchAsync(WatchRequest, CancellationToken)"/>
    public IAsyncEnumerable<PictureUpdate> WatchPicturesAsync(
        WatchRequest request, Action<PlacementDriverException> onNodeFailed, CancellationToken cancellationToken)
    {
        var stream = new WatchStream(runner.Nodes, options, Time) { OnNodeFailed = onNodeFailed };
        var responses = stream.RunAsync(request, cancellationToken);
        return PictureUpdate.FromResponsesAsync(responses, cancellationToken);
    }

    /// <summary>
    /// Returns one snapshot of the cluster, including every write acknowledged before the call. If the call itself asks
    /// for <see cref="Consistency.Local"/>, this is one node's own state instead, which needs no leader.
    /// </summary>
    /// <inheritdoc cref="WatchAsync(WatchRequest, CancellationToken)"/>
    /// <exception cref="PlacementDriverException">The driver refused the call, or no snapshot arrived before the timeout.</exception>
    public async Task<ClusterPicture> GetPictureAsync(
        WatchRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default)
    {
        var timeout = call?.Timeout ?? options.CallTimeout;
        using var timeoutSource = new CancellationTokenSource(timeout, Time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeoutSource.Token, cancellationToken);
        var headers = CallMetadata.CreateHeaders(call?.Consistency ?? Consistency.Linearizable, idempotencyKey: "");
        var stream = new WatchStream(runner.Nodes, options, Time) { Headers = headers };
        try
        {
            var responses = stream.RunAsync(request, linkedSource.Token);
            var updates = PictureUpdate.FromResponsesAsync(responses, linkedSource.Token);
            await foreach (var update in updates.ConfigureAwait(false))
            {
                // Only the first update is needed. Leaving the loop ends the watch.
                return update.Picture;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw stream.CreateTimeoutException(timeout);
        }

        throw new InvalidOperationException("the watch ended unexpectedly");
    }

    /// <summary>
    /// Watches the cluster, and keeps trying if a node later refuses the watch. See
    /// <see cref="WatchStream.OnRefusedAndRetrying"/>.
    /// </summary>
    internal IAsyncEnumerable<WatchResponse> KeepWatchingAsync(
        WatchRequest request,
        Action<PlacementDriverException> onRefusedAndRetrying,
        Action<PlacementDriverException>? onNodeFailed,
        CancellationToken cancellationToken) =>
        new WatchStream(runner.Nodes, options, Time)
        {
            OnRefusedAndRetrying = onRefusedAndRetrying,
            OnNodeFailed = onNodeFailed,
        }.RunAsync(request, cancellationToken);
}
