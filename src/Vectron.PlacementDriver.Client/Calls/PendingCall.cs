using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The state of one call across its attempts.</summary>
internal sealed class PendingCall(string method, CallKind kind, string idempotencyKey, int nodeCount, CancellationToken callerToken)
{
    // The nodes with a permanent fault: a TLS configuration error, which no retry on that node can fix.
    private readonly HashSet<string> unusableAddresses = [];

    private ReportedFailure? reported;

    // The node of the latest attempt.
    private DriverNode? lastNode;

    // Whether any failed attempt may have been applied all the same.
    private bool mayHaveBeenWritten;

    public int Attempts { get; private set; }

    /// <summary>The leader's address if the last attempt was redirected; otherwise null.</summary>
    public string? RedirectAddress { get; private set; }

    // Created on first use, because a call that succeeds at once never needs it.
    private ReportedFailure Reported => reported ??= new ReportedFailure();

    public void BeginAttempt(DriverNode node)
    {
        lastNode = node;
        Attempts++;
    }

    /// <summary>Records a failed attempt.</summary>
    /// <param name="failure">Why the attempt failed.</param>
    /// <param name="isOutOfTime">Whether the whole call has used up its time.</param>
    /// <param name="isNodeFailure">
    /// Whether the failure is specific to the node that was called, so that the call might succeed on another node.
    /// </param>
    public void RecordFailure(RpcException failure, bool isOutOfTime, out bool isNodeFailure)
    {
        RedirectAddress = CallMetadata.GetLeaderAddress(failure.Trailers);
        var wasCancelledByTimeout = isOutOfTime && failure.StatusCode == StatusCode.Cancelled;
        if (ConnectionProgress.HasTimedOut(failure) || wasCancelledByTimeout)
        {
            Reported.KeepTimeout(lastNode!, wasCutShort: isOutOfTime);
        }
        else
        {
            Reported.KeepIfInformative(failure, lastNode?.Address);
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

        if (!AttemptFailure.ProvesNothingWritten(failure))
        {
            mayHaveBeenWritten = true;
        }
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

        return ConnectionFault.IsPermanent(failure) || AttemptFailure.IsRedirect(failure);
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
        return isIdempotent || AttemptFailure.ProvesNothingWritten(rpc);
    }

    public PlacementDriverException ToException()
    {
        var wasRefused = Reported.Exception is { } failure && !IsNodeFailure(failure);
        var summary = wasRefused
            ? $"{method} was refused by {lastNode?.Address}"
            : $"{method} failed at {lastNode?.Address} and cannot be retried";
        return CreateException(summary);
    }

    public PlacementDriverException ToTimeoutException(TimeSpan timeout) => CreateException(
        $"{method} got no answer within {timeout.TotalSeconds:0.###} s and {Plural.Of(Attempts, "attempt")}");

    private PlacementDriverException CreateException(string summary)
    {
        var (status, detail) = Reported.Describe();
        var message = PlacementDriverException.FormatMessage(summary, status, detail);
        return new PlacementDriverException(message, status, detail, Reported.Exception)
        {
            Node = lastNode?.Address ?? "",
            Attempts = Attempts,
            MayHaveHappened = kind == CallKind.Write && mayHaveBeenWritten,
        };
    }
}
