using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Chooses which of a call's failed attempts is reported to the caller: the latest informative one.</summary>
internal sealed class ReportedFailure
{
    // The node at which the chosen attempt failed.
    private string? nodeAddress;

    // Whether the chosen failure only says which step ran out of time.
    private bool isTimeout;

    /// <summary>The chosen failure; null while none was worth reporting.</summary>
    public RpcException? Exception { get; private set; }

    public void KeepIfInformative(RpcException failure, string? address)
    {
        if (IsInformative(failure))
        {
            Exception = failure;
            nodeAddress = address;
            isTimeout = false;
        }
    }

    /// <summary>Keeps the step that ran out of time, unless an earlier failure says more.</summary>
    /// <param name="node">The node of the attempt.</param>
    /// <param name="wasCutShort">Whether the call's timeout ended the attempt, which may only just have begun.</param>
    public void KeepTimeout(DriverNode node, bool wasCutShort)
    {
        if (Exception is null || (isTimeout && !wasCutShort))
        {
            Exception = node.Progress.ExplainTimeout(StatusCode.DeadlineExceeded);
            nodeAddress = node.Address;
            isTimeout = true;
        }
    }

    public (StatusCode Status, string Detail) Describe()
    {
        if (Exception is null)
        {
            // The call timed out between two attempts, such as after a redirect.
            return (StatusCode.DeadlineExceeded, "no node gave a final answer in time");
        }

        if (isTimeout)
        {
            return (StatusCode.DeadlineExceeded, $"{nodeAddress}: {Exception.Status.Detail}");
        }

        // A permanent fault is a TLS mismatch or a rejected certificate. It is reported as an unreachable node.
        var status = ConnectionFault.IsPermanent(Exception)
            ? StatusCode.Unavailable
            : ConnectionFault.GetStatusCode(Exception);
        if (ConnectionFault.Describe(Exception) is { } fault)
        {
            return (status, $"{nodeAddress}: {fault}");
        }

        return (status, Exception.Status.Detail);
    }

    private bool IsInformative(RpcException failure)
    {
        // A cancellation, such as by the call's own timeout, explains nothing.
        if (failure.StatusCode == StatusCode.Cancelled)
        {
            return false;
        }

        // A lookup that the system gives up at last is the same timeout again.
        if (isTimeout)
        {
            var isSameLookup = ConnectionErrors.FindUnansweredLookup(failure) is not null
                && ConnectionErrors.FindUnansweredLookup(Exception!) is not null;
            return !isSameLookup && !AttemptFailure.IsRedirect(failure);
        }

        // A missed deadline says less than any earlier failure.
        if (failure.StatusCode == StatusCode.DeadlineExceeded && Exception is not null)
        {
            return false;
        }

        // A connection failure says less than a node's earlier answer.
        if (AttemptFailure.FailedToConnect(failure) && IsAnswerOfNode(Exception))
        {
            return false;
        }

        // A redirect only says which node to ask next.
        return !AttemptFailure.IsRedirect(failure);
    }

    private static bool IsAnswerOfNode(RpcException? failure)
    {
        if (failure is null)
        {
            return false;
        }

        var hasMessage = !string.IsNullOrEmpty(failure.Status.Detail);
        return hasMessage && !AttemptFailure.FailedToConnect(failure);
    }
}
