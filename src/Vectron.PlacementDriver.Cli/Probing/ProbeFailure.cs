using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>A failed read of <c>doctor --probe</c>.</summary>
/// <param name="Read">The read.</param>
/// <param name="Problem">The kind of failure.</param>
/// <param name="Detail">What the worker or the system said; may be empty.</param>
internal sealed record ProbeFailure(ProbeRead Read, ProbeProblem Problem, string Detail)
{
    /// <summary>Whether the read did not get through to a worker.</summary>
    public bool IsUnreachable => Problem <= ProbeProblem.OtherProgram;

    /// <summary>Whether the worker accepted the connection, and the time ran out afterwards.</summary>
    public bool IsUnanswered => Problem is ProbeProblem.Hang or ProbeProblem.NoAnswer;

    /// <summary>Whether the time ran out, while connecting or afterwards.</summary>
    public bool HasTimedOut => IsUnanswered || Problem == ProbeProblem.ConnectTimeout;

    /// <summary>Whether lost packets could explain the failure, unlike an error that a worker sent.</summary>
    public bool MayBePacketLoss => HasTimedOut || Problem == ProbeProblem.BrokenConnection;

    /// <summary>Whether the shard has no leader or no majority, and another finding names the cause.</summary>
    public bool IsKnownOutage { get; init; }

    /// <summary>
    /// Whether the failure needs a finding of its own. The driver already reports a worker that has left the routes,
    /// but it cannot see a frozen process or a wrong clock.
    /// </summary>
    public bool NeedsFinding =>
        !IsKnownOutage && (Read.IsRouted || Problem is ProbeProblem.Hang or ProbeProblem.ExpiredLease);

    /// <summary>Interprets the status of a read; null if it is what a working worker answers.</summary>
    /// <param name="read">The read.</param>
    /// <param name="error">How the read ended.</param>
    /// <param name="hasConnected">Whether the worker's address accepted a connection.</param>
    public static ProbeFailure? Of(ProbeRead read, RpcException error, bool hasConnected)
    {
        if (!hasConnected)
        {
            return OfMissingConnection(read, error);
        }

        if (HasRunOutOfTime(error))
        {
            return new ProbeFailure(read, ProbeProblem.NoAnswer, Detail: "");
        }

        // A worker that is not ready answers UNAVAILABLE too, but only a status that this side made up has a cause.
        if (ConnectionErrors.GetCauses(error).Any())
        {
            var wasClosed = ConnectionErrors.WasClosedWithoutResponse(error);
            var detail = wasClosed ? "it was closed" : ConnectionErrors.GetPlainDetail(error);
            return new ProbeFailure(read, ProbeProblem.BrokenConnection, detail);
        }

        return OfAnswer(read, error.Status);
    }

    /// <summary>Interprets the status that a server sent; null if it is what a working worker answers.</summary>
    public static ProbeFailure? OfAnswer(ProbeRead read, Status status) => FindProblem(read, status) is { } problem
        ? new ProbeFailure(read, problem, $"{status.StatusCode}: {status.Detail}".TrimEnd(':', ' '))
        : null;

    private static ProbeProblem? FindProblem(ProbeRead read, Status status)
    {
        var isFromSearchOnlyWorker = IsRefusal(status, "get not supported on search-only worker");
        if (read.Worker.SearchOnly)
        {
            return status.StatusCode switch
            {
                _ when isFromSearchOnlyWorker => null,
                StatusCode.Unavailable => ProbeProblem.FailedRead,
                _ => ProbeProblem.OtherProgram,
            };
        }

        return status.StatusCode switch
        {
            StatusCode.OK or StatusCode.NotFound => null,
            StatusCode.Unimplemented => ProbeProblem.OtherProgram,
            _ when isFromSearchOnlyWorker => ProbeProblem.OtherProgram,
            _ when IsRefusal(status, "shard lease expired") => ProbeProblem.ExpiredLease,
            StatusCode.FailedPrecondition => ProbeProblem.RefusedEpoch,

            // A worker may give up a stuck get just before the deadline.
            StatusCode.Internal when status.Detail.EndsWith("timeout", StringComparison.Ordinal) =>
                ProbeProblem.NoAnswer,
            _ => ProbeProblem.FailedRead,
        };
    }

    // A worker's refusals share one status code, so only the text tells them apart.
    private static bool IsRefusal(Status status, string text) =>
        status.StatusCode == StatusCode.FailedPrecondition && status.Detail.Contains(text, StringComparison.Ordinal);

    private static ProbeFailure OfMissingConnection(ProbeRead read, RpcException error)
    {
        if (ConnectionErrors.FindUnansweredLookup(error) is { } lookup)
        {
            return new ProbeFailure(read, ProbeProblem.UnansweredLookup, lookup);
        }

        if (ConnectionErrors.IsUnknownHost(error))
        {
            return new ProbeFailure(read, ProbeProblem.UnknownHost, Detail: "");
        }

        var cause = ConnectionErrors.GetCauses(error).LastOrDefault();
        if (cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
        {
            return new ProbeFailure(read, ProbeProblem.ClosedPort, Detail: "");
        }

        if (HasRunOutOfTime(error))
        {
            return new ProbeFailure(read, ProbeProblem.ConnectTimeout, Detail: "");
        }

        return new ProbeFailure(read, ProbeProblem.NoConnection, ConnectionErrors.GetPlainDetail(error));
    }

    // The handler's connect timeout may fire before the call's deadline.
    private static bool HasRunOutOfTime(RpcException error) =>
        error.StatusCode == StatusCode.DeadlineExceeded
        || ConnectionErrors.GetCauses(error).Any(cause => cause is TimeoutException or OperationCanceledException);
}
