using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class PendingCall(string method, CallKind kind, string idempotencyKey, int nodes, CancellationToken caller)
{
    private readonly HashSet<string> unusableAddresses = [];
    private DriverNode? lastNode;
    private RpcException? lastFailure;
    private DriverNode? lastFailureNode;
    private bool mayBeWritten;

    public int Attempts { get; private set; }

    /// <summary>The leader's address if the last attempt was redirected; otherwise null.</summary>
    public string? Leader { get; private set; }

    public void BeginAttempt(DriverNode node)
    {
        lastNode = node;
        Attempts++;
    }

    /// <summary>Records a failed attempt.</summary>
    /// <returns>Whether another node may succeed.</returns>
    public bool Failed(RpcException failure)
    {
        Leader = CallMetadata.LeaderIn(failure.Trailers);

        // Keep the most informative failure for the error message. An earlier failure is not replaced by the call's own
        // timeout (CANCELLED or DEADLINE_EXCEEDED) or by a redirect to the leader. A node's answer is not replaced by a
        // later connection failure.
        var keepEarlier = failure.StatusCode == StatusCode.Cancelled
            || (failure.StatusCode == StatusCode.DeadlineExceeded && lastFailure is not null)
            || (NeverArrived(failure) && lastFailure is { Status.Detail.Length: > 0 } earlier && !NeverArrived(earlier))
            || Leader is not null;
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

        mayBeWritten |= !NothingWritten(failure);
        return true;
    }

    /// <summary>
    /// Whether to retry after this failure. Retries stop once every node has failed with a configuration error.
    /// </summary>
    public bool ShouldRetry(Exception? failure) =>
        failure is RpcException rpc
        && IsNodeFailure(rpc)
        && unusableAddresses.Count < nodes
        && (kind != CallKind.Write || idempotencyKey.Length > 0 || NothingWritten(rpc));

    public PlacementDriverException ToException() => Describe(
        lastFailure is null || IsNodeFailure(lastFailure)
            ? $"{method} failed at {lastNode?.Address} and cannot be retried"
            : $"{method} was refused by {lastNode?.Address}");

    public PlacementDriverException ToTimeoutException(TimeSpan timeout) =>
        Describe($"{method} got no answer within {timeout.TotalSeconds:0.###} s and {Attempts} attempt(s)");

    // Whether the failure is specific to this node. Any other status is the driver's decision, and every node would
    // return it. CANCELLED counts only if the transport caused it, not the caller.
    private bool IsNodeFailure(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded
        || (failure.StatusCode == StatusCode.Cancelled && !caller.IsCancellationRequested)
        || ConnectionFault.IsPermanent(failure)
        || CallMetadata.LeaderIn(failure.Trailers) is not null;

    private static bool NothingWritten(RpcException failure) =>
        NeverArrived(failure)
        || CallMetadata.LeaderIn(failure.Trailers) is not null
        || (failure.StatusCode == StatusCode.Unavailable && CallMetadata.ProvesNothingWritten(failure.Trailers));

    private static bool NeverArrived(RpcException failure) =>
        failure.Status.DebugException is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError
                or HttpRequestError.SecureConnectionError
        }
        || ConnectionFault.IsPermanent(failure);

    private PlacementDriverException Describe(string summary)
    {
        var status = lastFailure is null ? StatusCode.DeadlineExceeded
            : ConnectionFault.IsPermanent(lastFailure) ? StatusCode.Unavailable
            : lastFailure.StatusCode;
        var detail = lastFailure is null ? "" : ConnectionFault.Describe(lastFailure) is { } fault
            ? $"{lastFailureNode?.Address}: {fault}"
            : lastFailure.Status.Detail;
        return new PlacementDriverException(PlacementDriverException.Format(summary, status, detail), status, detail, lastFailure)
        {
            Node = lastNode?.Address ?? "",
            Attempts = Attempts,
            MayHaveHappened = kind == CallKind.Write && mayBeWritten,
        };
    }
}
