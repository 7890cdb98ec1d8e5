using System.Runtime.CompilerServices;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>A watch that continues on another node when its node fails.</summary>
internal sealed class WatchStream(NodeRing nodes, PlacementDriverClientOptions options, TimeProvider time)
{
    // The progress interval that the driver uses if a request does not set one.
    private const int DefaultIntervalMs = 1_000;
    private const int MaxMissedProgressReports = 3;

    private RpcException? lastFailure;
    private string lastDetail = "";
    private string lastNodeAddress = "";
    private int attempts;
    private TimeSpan maxSilence;
    private bool hasDeliveredUpdate;

    /// <summary>Called with the reason each time a node fails, before the next node is tried; may be null.</summary>
    public Action<PlacementDriverException>? OnNodeFailed { get; init; }

    /// <summary>
    /// Called when a node refuses a watch that has already delivered an update. The watch then tries the next node. If
    /// this callback is null, the watch throws instead. Such refusals are usually temporary: nodes and clients do not
    /// get new credentials at the same moment.
    /// </summary>
    public Action<PlacementDriverException>? OnRefused { get; init; }

    /// <summary>Watches until cancelled.</summary>
    public async IAsyncEnumerable<WatchResponse> RunAsync(
        WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var position = new WatchPosition(request);
        var interval = TimeSpan.FromMilliseconds(request.ProgressIntervalMs > 0 ? request.ProgressIntervalMs : DefaultIntervalMs);
        maxSilence = options.AttemptTimeout + (MaxMissedProgressReports * interval);
        var backoff = options.InitialBackoff;
        while (true)
        {
            var node = nodes.Current;
            (lastNodeAddress, attempts) = (node.Address, attempts + 1);
            using var silenceTimeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            using var call = node.Watch.Watch(position.Request, cancellationToken: silenceTimeout.Token);
            while (await ReadNextAsync(call, silenceTimeout, cancellationToken).ConfigureAwait(false) is { } response)
            {
                if (!position.TryAdvance(response))
                {
                    // The message does not follow the previous one, so the next node is asked for a full snapshot.
                    break;
                }

                (backoff, lastFailure) = (options.InitialBackoff, null);
                var isPartialSnapshot = response.Step == WatchStep.Picture && !response.Last;
                hasDeliveredUpdate |= !isPartialSnapshot;
                yield return response;
            }

            cancellationToken.ThrowIfCancellationRequested();
            OnNodeFailed?.Invoke(CreateException($"Watch was interrupted at {node.Address}"));
            position.DiscardPartialSnapshot();
            nodes.AdvancePast(node);
            await Task.Delay(backoff, time, cancellationToken).ConfigureAwait(false);
            backoff = backoff * 2 < options.MaxBackoff ? backoff * 2 : options.MaxBackoff;
        }
    }

    /// <summary>Creates the exception for a caller whose timeout expired.</summary>
    public PlacementDriverException CreateTimeoutException(TimeSpan timeout) =>
        CreateException($"Watch got no snapshot within {timeout.TotalSeconds:0.###} s and {Plural.Of(attempts, "attempt")}");

    private PlacementDriverException CreateException(string summary)
    {
        var (status, detail) = lastFailure is null ? (StatusCode.DeadlineExceeded, "") : (lastFailure.StatusCode, lastDetail);
        return new PlacementDriverException(
            PlacementDriverException.FormatMessage(summary, status, detail),
            status,
            detail,
            lastFailure)
        {
            Node = lastNodeAddress,
            Attempts = attempts,
        };
    }

    // Returns the next message, or null if the watch must continue on another node.
    // Silence counts as a failure, because the node must report progress at regular intervals.
    private async Task<WatchResponse?> ReadNextAsync(
        AsyncServerStreamingCall<WatchResponse> call, CancellationTokenSource silenceTimeout, CancellationToken cancellationToken)
    {
        using var timer = time.CreateTimer(
            static state => ((CancellationTokenSource)state!).Cancel(), silenceTimeout, maxSilence, Timeout.InfiniteTimeSpan);
        try
        {
            return await call.ResponseStream.MoveNext(silenceTimeout.Token).ConfigureAwait(false) ? call.ResponseStream.Current : null;
        }
        catch (RpcException failure) when (IsTransient(failure))
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The silence timer causes CANCELLED. That status explains nothing, so an earlier failure is kept.
            if (failure.StatusCode != StatusCode.Cancelled)
            {
                lastFailure = failure;
                lastDetail = ConnectionFault.Describe(failure) is { } fault ? $"{lastNodeAddress}: {fault}" : failure.Status.Detail;
            }

            return null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        catch (RpcException refusal)
        {
            (lastFailure, lastDetail) = (refusal, refusal.Status.Detail);
            var exception = CreateException($"Watch was refused by {lastNodeAddress}");
            if (OnRefused is null || !hasDeliveredUpdate)
            {
                throw exception;
            }

            OnRefused(exception);
            return null;
        }
    }

    private static bool IsTransient(RpcException failure) => failure.StatusCode is StatusCode.Unavailable or StatusCode.Internal
        or StatusCode.DeadlineExceeded or StatusCode.Cancelled or StatusCode.Unknown;
}
