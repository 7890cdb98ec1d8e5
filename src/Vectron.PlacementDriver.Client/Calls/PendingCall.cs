using Grpc.Core;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class PendingCall(string method, CallKind kind, string idempotencyKey, int nodeCount, CancellationToken callerToken)
{
    // The nodes that failed with a TLS configuration error, which no retry can fix.
    private readonly HashSet<string> unusableAddresses = [];

    // The node of the latest attempt.
    private DriverNode? lastNode;

    // The most informative failure so far, and its node. The call's exception describes this failure.
    private RpcException? failureToReport;
    private DriverNode? nodeToReport;

    // Whether any failed attempt may have been applied all the same.
    private bool mayHaveBeenWritten;

    public int Attempts { get; private set; }

    /// <summary>The leader's address if the last attempt was redirected; otherwise null.</summary>
    public string? RedirectAddress { get; private set; }

    public void BeginAttempt(DriverNode node)
    {
        lastNode = node;
        Attempts++;
    }

    /// <summary>Records a failed attempt.</summary>
    /// <param name="failure">Why the attempt failed.</param>
    /// <param name="isNodeFailure">
    /// Whether the failure is specific to the node that was called, so that the call might succeed on another node.
    /// </param>
    public void RecordFailure(RpcException failure, out bool isNodeFailure)
    {
        RedirectAddress = CallMetadata.GetLeaderAddress(failure.Trailers);
        if (IsWorthReporting(failure))
        {
            failureToReport = failure;
            nodeToReport = lastNode;
        }

        isNodeFailure = IsNodeFailure(failure);
        if (!isNodeFailure)
        {
            return;
        }

        if (ConnectionFault.IsPermanent(failure))
        {
            unusableAddresses.Add(lastNode!.Address);
        }

        if (!ProvesNothingWritten(failure))
        {
            mayHaveBeenWritten = true;
        }
    }

    public bool ShouldRetry(Exception? failure)
    {
        if (failure is not RpcException rpc || !IsNodeFailure(rpc))
        {
            return false;
        }

        var areAllNodesUnusable = unusableAddresses.Count >= nodeCount;
        if (areAllNodesUnusable)
        {
            return false;
        }

        var isIdempotent = kind != CallKind.Write || idempotencyKey.Length > 0;
        return isIdempotent || ProvesNothingWritten(rpc);
    }

    public PlacementDriverException ToException()
    {
        var wasRefused = failureToReport is not null && !IsNodeFailure(failureToReport);
        var summary = wasRefused
            ? $"{method} was refused by {lastNode?.Address}"
            : $"{method} failed at {lastNode?.Address} and cannot be retried";
        return CreateException(summary);
    }

    public PlacementDriverException ToTimeoutException(TimeSpan timeout) => CreateException(
        $"{method} got no answer within {timeout.TotalSeconds:0.###} s and {Plural.Of(Attempts, "attempt")}");

    private bool IsWorthReporting(RpcException failure)
    {
        // A cancellation, such as by the call's own timeout, explains nothing.
        if (failure.StatusCode == StatusCode.Cancelled)
        {
            return false;
        }

        // A missed deadline says less than any earlier failure.
        if (failure.StatusCode == StatusCode.DeadlineExceeded && failureToReport is not null)
        {
            return false;
        }

        // A connection failure says less than a node's earlier answer.
        if (FailedToConnect(failure) && IsAnswerOfNode(failureToReport))
        {
            return false;
        }

        // A redirect only says which node to ask next.
        return !IsRedirect(failure);
    }

    private bool IsNodeFailure(RpcException failure)
    {
        if (failure.StatusCode is StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded)
        {
            return true;
        }

        if (failure.StatusCode == StatusCode.Cancelled && !callerToken.IsCancellationRequested)
        {
            // The transport or the call's timeout ended the attempt.
            return true;
        }

        return ConnectionFault.IsPermanent(failure) || IsRedirect(failure);
    }

    private static bool ProvesNothingWritten(RpcException failure)
    {
        if (FailedToConnect(failure) || IsRedirect(failure))
        {
            return true;
        }

        return failure.StatusCode == StatusCode.Unavailable && CallMetadata.ProvesNothingWritten(failure.Trailers);
    }

    private static bool IsRedirect(RpcException failure) => CallMetadata.GetLeaderAddress(failure.Trailers) is not null;

    private static bool IsAnswerOfNode(RpcException? failure)
    {
        if (failure is null)
        {
            return false;
        }

        var hasMessage = !string.IsNullOrEmpty(failure.Status.Detail);
        return hasMessage && !FailedToConnect(failure);
    }

    private static bool FailedToConnect(RpcException failure)
    {
        var httpFailure = failure.Status.DebugException as HttpRequestException;
        var isConnectError = httpFailure?.HttpRequestError is HttpRequestError.ConnectionError
            or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError;
        return isConnectError || ConnectionFault.IsPermanent(failure);
    }

    private PlacementDriverException CreateException(string summary)
    {
        var (status, detail) = DescribeFailure();
        var message = PlacementDriverException.FormatMessage(summary, status, detail);
        return new PlacementDriverException(message, status, detail, failureToReport)
        {
            Node = lastNode?.Address ?? "",
            Attempts = Attempts,
            MayHaveHappened = kind == CallKind.Write && mayHaveBeenWritten,
        };
    }

    private (StatusCode Status, string Detail) DescribeFailure()
    {
        if (failureToReport is null)
        {
            // The call timed out before any failure was worth reporting.
            return (StatusCode.DeadlineExceeded, "");
        }

        var status = ConnectionFault.IsPermanent(failureToReport) ? StatusCode.Unavailable : failureToReport.StatusCode;
        if (ConnectionFault.Describe(failureToReport) is { } fault)
        {
            return (status, $"{nodeToReport?.Address}: {fault}");
        }

        return (status, failureToReport.Status.Detail);
    }
}
