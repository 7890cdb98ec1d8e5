using Grpc.Core;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class PendingCall(string method, CallKind kind, string idempotencyKey, int nodeCount, CancellationToken callerToken)
{
    // The nodes that failed with a TLS configuration error, which no retry can fix.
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
        if (IsWorthReporting(failure))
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
    public bool ShouldRetry(Exception? failure)
    {
        if (failure is not RpcException rpc || !IsNodeFailure(rpc))
        {
            return false;
        }

        if (unusableAddresses.Count >= nodeCount)
        {
            return false;
        }

        var isIdempotent = kind != CallKind.Write || idempotencyKey.Length > 0;
        return isIdempotent || ProvesNothingWritten(rpc);
    }

    public PlacementDriverException ToException() => CreateException(
        lastFailure is null || IsNodeFailure(lastFailure)
            ? $"{method} failed at {lastNode?.Address} and cannot be retried"
            : $"{method} was refused by {lastNode?.Address}");

    public PlacementDriverException ToTimeoutException(TimeSpan timeout) =>
        CreateException($"{method} got no answer within {timeout.TotalSeconds:0.###} s and {Plural.Of(Attempts, "attempt")}");

    // The error message reports the most informative failure. The call's own timeout and a redirect to the leader say
    // less than an earlier failure, and a connection failure says less than a node's answer.
    private bool IsWorthReporting(RpcException failure)
    {
        if (failure.StatusCode == StatusCode.Cancelled)
        {
            return false;
        }

        if (failure.StatusCode == StatusCode.DeadlineExceeded && lastFailure is not null)
        {
            return false;
        }

        if (FailedToConnect(failure) && IsAnswerOfNode(lastFailure))
        {
            return false;
        }

        return !IsRedirect(failure);
    }

    // Whether the failure is specific to the node that was called. If it is not, the driver refused the call, and every
    // node would do the same. CANCELLED counts as a node failure only if the transport cancelled the call, not if the
    // caller did.
    private bool IsNodeFailure(RpcException failure) => failure.StatusCode switch
    {
        StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded => true,
        StatusCode.Cancelled when !callerToken.IsCancellationRequested => true,
        _ => ConnectionFault.IsPermanent(failure) || IsRedirect(failure),
    };

    private static bool ProvesNothingWritten(RpcException failure)
    {
        if (FailedToConnect(failure) || IsRedirect(failure))
        {
            return true;
        }

        return failure.StatusCode == StatusCode.Unavailable && CallMetadata.ProvesNothingWritten(failure.Trailers);
    }

    private static bool IsRedirect(RpcException failure) => CallMetadata.GetLeaderAddress(failure.Trailers) is not null;

    private static bool IsAnswerOfNode(RpcException? failure) =>
        failure is { Status.Detail.Length: > 0 } && !FailedToConnect(failure);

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
        var (status, detail) = DescribeLastFailure();
        return new PlacementDriverException(PlacementDriverException.FormatMessage(summary, status, detail), status, detail, lastFailure)
        {
            Node = lastNode?.Address ?? "",
            Attempts = Attempts,
            MayHaveHappened = kind == CallKind.Write && mayHaveBeenWritten,
        };
    }

    private (StatusCode Status, string Detail) DescribeLastFailure()
    {
        if (lastFailure is null)
        {
            // The call timed out before any failure was worth reporting.
            return (StatusCode.DeadlineExceeded, "");
        }

        var status = ConnectionFault.IsPermanent(lastFailure) ? StatusCode.Unavailable : lastFailure.StatusCode;
        var fault = ConnectionFault.Describe(lastFailure);
        return (status, fault is null ? lastFailure.Status.Detail : $"{lastFailureNode?.Address}: {fault}");
    }
}
