using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>A failed read of <c>doctor --probe</c>.</summary>
/// <param name="Read">The read.</param>
/// <param name="Problem">The kind of failure.</param>
/// <param name="Detail">What the worker or the system said; may be empty.</param>
internal sealed record ProbeFailure(ProbeRead Read, ProbeProblem Problem, string Detail)
{
    /// <summary>Whether the read did not get through to a worker.</summary>
    public bool IsUnreachable => Problem <= ProbeProblem.OtherProgram;

    /// <summary>Whether the time ran out, while connecting or afterwards.</summary>
    public bool HasTimedOut => Problem is ProbeProblem.ConnectTimeout or ProbeProblem.NoAnswer;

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
        if (ConnectionErrors.GetCauses(error).LastOrDefault() is { } cause)
        {
            var detail = ConnectionErrors.WasClosedWithoutResponse(error) ? "it was closed" : cause.Message;
            return new ProbeFailure(read, ProbeProblem.BrokenConnection, detail);
        }

        // A search-only worker refuses every GetVector.
        if (error.StatusCode == StatusCode.NotFound || read.Worker.SearchOnly)
        {
            return null;
        }

        var problem = error.StatusCode switch
        {
            StatusCode.Unimplemented => ProbeProblem.OtherProgram,
            StatusCode.FailedPrecondition => ProbeProblem.RefusedEpoch,
            _ => ProbeProblem.FailedRead,
        };
        return new ProbeFailure(read, problem, $"{error.StatusCode}: {error.Status.Detail}".TrimEnd(':', ' '));
    }

    private static ProbeFailure OfMissingConnection(ProbeRead read, RpcException error)
    {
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

        return new ProbeFailure(read, ProbeProblem.NoConnection, cause?.Message ?? error.Status.Detail);
    }

    // The handler's connect timeout may fire before the call's deadline.
    private static bool HasRunOutOfTime(RpcException error) =>
        error.StatusCode == StatusCode.DeadlineExceeded
        || ConnectionErrors.GetCauses(error).Any(cause => cause is TimeoutException or OperationCanceledException);
}
