using System.Runtime.CompilerServices;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>A watch that continues on another node when its node fails.</summary>
internal sealed class WatchStream(NodeRing nodes, PlacementDriverClientOptions options, TimeProvider time)
{
    // The progress interval that the driver uses if a request does not set one.
    private const int DefaultIntervalMs = 1_000;
    private const int MaxMissedProgressReports = 3;

    // The latest failure, and its description for people. Each delivered message clears the failure.
    private RpcException? lastFailure;
    private string lastFailureDetail = "";

    // The node of the latest attempt.
    private DriverNode? lastNode;
    private int attempts;

    // A node must report progress regularly, so it counts as failed if it sends nothing for this long.
    private TimeSpan maxSilence;

    // Whether the caller has received a whole update. The first parts of a snapshot do not count.
    private bool hasDeliveredUpdate;

    /// <summary>
    /// Called with the reason each time the watch leaves a node, even if that node only refused it; may be null.
    /// </summary>
    public Action<PlacementDriverException>? OnNodeFailed { get; init; }

    /// <summary>
    /// Called when a node refuses a watch that has already delivered an update. The watch then tries the next node. If
    /// this callback is null, the watch throws instead. Such refusals are usually temporary: nodes and clients do not
    /// get new credentials at the same moment.
    /// </summary>
    public Action<PlacementDriverException>? OnRefusedAndRetrying { get; init; }

    /// <summary>The headers of each attempt; null for none.</summary>
    public Metadata? Headers { get; init; }

    /// <summary>Watches until cancelled.</summary>
    public async IAsyncEnumerable<WatchResponse> RunAsync(
        WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var position = new WatchPosition(request);
        maxSilence = GetMaxSilence(request);

        // Polly backs off while the nodes deliver nothing, and starts afresh after a node that did.
        var retries = RetryPipeline.Create(options, time, args => args.Outcome.Result is false);
        while (true)
        {
            IAsyncEnumerator<WatchResponse> updates = null!;
            var hasUpdate = await retries.ExecuteAsync(
                token => (updates = WatchNodeAsync(position, token)).MoveNextAsync(),
                cancellationToken).ConfigureAwait(false);
            await using (updates.ConfigureAwait(false))
            {
                while (hasUpdate)
                {
                    yield return updates.Current;
                    hasUpdate = await updates.MoveNextAsync().ConfigureAwait(false);
                }
            }

            await Task.Delay(options.InitialBackoff, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates the exception for a caller whose timeout expired.</summary>
    public PlacementDriverException CreateTimeoutException(TimeSpan timeout) =>
        CreateException($"Watch got no snapshot within {timeout.TotalSeconds:0.###} s and {Plural.Of(attempts, "attempt")}");

    private async IAsyncEnumerator<WatchResponse> WatchNodeAsync(
        WatchPosition position, CancellationToken cancellationToken)
    {
        var node = nodes.Current;
        lastNode = node;
        attempts++;
        using var silenceTimeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var call = node.Watch.Watch(position.Request, Headers, cancellationToken: silenceTimeout.Token);

        // If a message does not follow the previous one, the position asks the next node for a full snapshot.
        while (await ReadNextAsync(call, silenceTimeout, cancellationToken).ConfigureAwait(false) is { } response
            && position.TryAdvance(response))
        {
            RecordDelivery(response);
            yield return response;
        }

        cancellationToken.ThrowIfCancellationRequested();
        OnNodeFailed?.Invoke(CreateException($"Watch was interrupted at {node.Address}"));
        position.DiscardPartialSnapshot();
        nodes.AdvancePast(node);
    }

    private TimeSpan GetMaxSilence(WatchRequest request)
    {
        var intervalMs = request.ProgressIntervalMs > 0 ? request.ProgressIntervalMs : DefaultIntervalMs;
        var progressInterval = TimeSpan.FromMilliseconds(intervalMs);
        return options.AttemptTimeout + (MaxMissedProgressReports * progressInterval);
    }

    // Returns the next message, or null if the watch must continue on another node. If the node gave a reason, it is
    // kept in lastFailure for the exception that OnNodeFailed receives.
    private async Task<WatchResponse?> ReadNextAsync(
        AsyncServerStreamingCall<WatchResponse> call,
        CancellationTokenSource silenceTimeout,
        CancellationToken cancellationToken)
    {
        using var timer = CancelAfterMaxSilence(silenceTimeout);
        try
        {
            var hasMessage = await call.ResponseStream.MoveNext(silenceTimeout.Token).ConfigureAwait(false);
            return hasMessage ? call.ResponseStream.Current : null;
        }
        catch (RpcException failure) when (IsTransient(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();
            RecordTransientFailure(failure);
            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The node was silent for too long. gRPC reports that either here or as the status CANCELLED above.
            return null;
        }
        catch (RpcException refusal)
        {
            ReportOrThrowRefusal(refusal);
            return null;
        }
    }

    private ITimer CancelAfterMaxSilence(CancellationTokenSource source) => time.CreateTimer(
        callback: static state => ((CancellationTokenSource)state!).Cancel(),
        state: source,
        dueTime: maxSilence,
        period: Timeout.InfiniteTimeSpan);

    private static bool IsTransient(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded
            or StatusCode.Cancelled or StatusCode.Unknown;

    private void RecordTransientFailure(RpcException failure)
    {
        // The silence timer causes CANCELLED. That status explains nothing, so an earlier failure is kept.
        if (failure.StatusCode == StatusCode.Cancelled)
        {
            return;
        }

        lastFailure = failure;
        var connectionFault = ConnectionFault.Describe(failure);
        lastFailureDetail = connectionFault is null ? failure.Status.Detail : $"{lastNode?.Address}: {connectionFault}";
    }

    private void ReportOrThrowRefusal(RpcException refusal)
    {
        lastFailure = refusal;
        lastFailureDetail = refusal.Status.Detail;
        var exception = CreateException($"Watch was refused by {lastNode?.Address}");
        if (OnRefusedAndRetrying is null || !hasDeliveredUpdate)
        {
            throw exception;
        }

        OnRefusedAndRetrying(exception);
    }

    private void RecordDelivery(WatchResponse response)
    {
        lastFailure = null;
        var isPartialSnapshot = response.Step == WatchStep.Picture && !response.Last;
        if (!isPartialSnapshot)
        {
            hasDeliveredUpdate = true;
        }
    }

    private string DescribeTimeout() =>
        lastNode is null ? "" : $"{lastNode.Address}: {lastNode.Progress.DescribeTimeout().Message}";

    private PlacementDriverException CreateException(string summary)
    {
        // Without a recorded failure, such as after silence, the exception reports a timeout.
        var status = lastFailure is null ? StatusCode.DeadlineExceeded : ConnectionFault.GetStatusCode(lastFailure);
        var detail = lastFailure is null ? DescribeTimeout() : lastFailureDetail;
        var message = PlacementDriverException.FormatMessage(summary, status, detail);
        return new PlacementDriverException(message, status, detail, lastFailure)
        {
            Node = lastNode?.Address ?? "",
            Attempts = attempts,
        };
    }
}
