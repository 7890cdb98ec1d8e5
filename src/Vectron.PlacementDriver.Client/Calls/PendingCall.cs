using Grpc.Core;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class PendingCall(string method, CallKind kind, string idempotencyKey, int nodeCount, CancellationToken callerToken)
{
    private readonly HashSet<string> unusableAddresses = [];
    private DriverNode? lastNode;
    private RpcException? lastFailure;
    private DriverNode? lastFailureNode;
    private bool mayHaveBeenWritten;

    public int Attempts { get; private set; }

    /// <summary>The leader's address if the last attempt was redirected; otherwise null.</summary>
    public string? LeaderAddress { get; private set; }

    public void BeginAttempt(DriverNode node)
    {
        lastNode = node;
        Attempts++;
    }

    /// <summary>Records a failed attempt.</summary>
    /// <returns>Whether the call might succeed on another node.</returns>
    public bool RecordFailure(RpcException failure)
    {
        LeaderAddress = CallMetadata.GetLeaderAddress(failure.Trailers);

        // Keep the most informative failure for the error message. An earlier failure is not replaced by the call's own
        // timeout (CANCELLED or DEADLINE_EXCEEDED) or by a redirect to the leader. A node's answer is not replaced by a
        // later connection failure.
        var keepEarlier = failure.StatusCode == StatusCode.Cancelled
            || (failure.StatusCode == StatusCode.DeadlineExceeded && lastFailure is not null)
            || (FailedToConnect(failure) && lastFailure is { Status.Detail.Length: > 0 } earlier && !FailedToConnect(earlier))
            || LeaderAddress is not null;
        if (!keepEarlier)
        {
            (lastFailure, lastFailureNode) = (failure, lastNode);
        }

        if (!IsNodeFailure(failure))
        {
            return false;
        }

        if (ConnectionFault.IsPermanent(failure))
        {
            unusableAddresses.Add(lastNode!.Address);
        }

        mayHaveBeenWritten |= !ProvesNothingWritten(failure);
        return true;
    }

    /// <summary>
    /// Whether to retry after this failure. Retries stop once every node has failed with a TLS configuration error,
    /// because such errors are permanent.
    /// </summary>
    public bool ShouldRetry(Exception? failure) =>
        failure is RpcException rpc
        && IsNodeFailure(rpc)
        && unusableAddresses.Count < nodeCount
        && (kind != CallKind.Write || idempotencyKey.Length > 0 || ProvesNothingWritten(rpc));

    public PlacementDriverException ToException() => CreateException(
        lastFailure is null || IsNodeFailure(lastFailure)
            ? $"{method} failed at {lastNode?.Address} and cannot be retried"
            : $"{method} was refused by {lastNode?.Address}");

    public PlacementDriverException ToTimeoutException(TimeSpan timeout) =>
        CreateException($"{method} got no answer within {timeout.TotalSeconds:0.###} s and {Plural.Of(Attempts, "attempt")}");

    // Whether the failure is specific to the node that was called. If it is not, the driver refused the call, and every
    // node would do the same. CANCELLED counts as a node failure only if the transport cancelled the call, not if the
    // caller did.
    private bool IsNodeFailure(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded
        || (failure.StatusCode == StatusCode.Cancelled && !callerToken.IsCancellationRequested)
        || ConnectionFault.IsPermanent(failure)
        || CallMetadata.GetLeaderAddress(failure.Trailers) is not null;

    private static bool ProvesNothingWritten(RpcException failure) =>
        FailedToConnect(failure)
        || CallMetadata.GetLeaderAddress(failure.Trailers) is not null
        || (failure.StatusCode == StatusCode.Unavailable && CallMetadata.ProvesNothingWritten(failure.Trailers));

    private static bool FailedToConnect(RpcException failure) =>
        failure.Status.DebugException is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError
        }
        || ConnectionFault.IsPermanent(failure);

    private PlacementDriverException CreateException(string summary)
    {
        var status = lastFailure is null ? StatusCode.DeadlineExceeded
            : ConnectionFault.IsPermanent(lastFailure) ? StatusCode.Unavailable
            : lastFailure.StatusCode;
        var detail = lastFailure is null ? "" : ConnectionFault.Describe(lastFailure) is { } fault
            ? $"{lastFailureNode?.Address}: {fault}"
            : lastFailure.Status.Detail;
        return new PlacementDriverException(PlacementDriverException.FormatMessage(summary, status, detail), status, detail, lastFailure)
        {
            Node = lastNode?.Address ?? "",
            Attempts = Attempts,
            MayHaveHappened = kind == CallKind.Write && mayHaveBeenWritten,
        };
    }
}
