using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Chooses which of a call's failed attempts is reported to the caller: the latest informative one.</summary>
internal sealed class ReportedFailure
{
    // The node at which the chosen attempt failed.
    private string? nodeAddress;

    /// <summary>The chosen failure; null while none was worth reporting.</summary>
    public RpcException? Exception { get; private set; }

    public void KeepIfInformative(RpcException failure, string? address)
    {
        if (IsInformative(failure))
        {
            Exception = failure;
            nodeAddress = address;
        }
    }

    public (StatusCode Status, string Detail) Describe()
    {
        if (Exception is null)
        {
            // The call timed out before any failure was worth reporting.
            return (StatusCode.DeadlineExceeded, "");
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
