using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Classifies failed calls to peers: whether a call never reached the peer, and which misconfiguration may be the
/// cause.
/// </summary>
internal static class PeerCallFailure
{
    /// <summary>
    /// Whether connecting failed, which means that the call was never sent and had no effect. The cause is a socket
    /// exception or an HTTP exception, depending on which layer made the connection.
    /// </summary>
    public static bool IsUnsent(RpcException failure) =>
        failure.StatusCode == StatusCode.Unavailable && IsConnectFailure(failure.Status.DebugException);

    /// <summary>Tells how a call failed, as far as that shows whether the peer runs.</summary>
    public static NodeCallFailure Classify(RpcException failure)
    {
        if (ConnectionErrors.IsUnknownHost(failure))
        {
            return NodeCallFailure.UnknownHost;
        }

        if (ConnectionErrors.WasClosedWithoutResponse(failure))
        {
            return NodeCallFailure.Closed;
        }

        var socketError = ConnectionErrors.GetCauses(failure).OfType<SocketException>().FirstOrDefault();
        return (socketError?.SocketErrorCode, failure.StatusCode) switch
        {
            (SocketError.ConnectionRefused, _) => NodeCallFailure.ConnectionRefused,
            (SocketError.HostUnreachable or SocketError.NetworkUnreachable, _) => NodeCallFailure.NoRoute,
            (SocketError.TimedOut, _) or (_, StatusCode.DeadlineExceeded) => NodeCallFailure.TimedOut,
            (_, StatusCode.Unauthenticated or StatusCode.PermissionDenied) => NodeCallFailure.CallerCertificate,
            (_, StatusCode.FailedPrecondition or StatusCode.ResourceExhausted or StatusCode.Unimplemented) =>
                NodeCallFailure.ErrorAnswer,
            _ => NodeCallFailure.Unspecified,
        };
    }

    /// <summary>
    /// Describes the misconfiguration that may have caused the failure, as a phrase in which "it" means the other node.
    /// Returns null if nothing points to one.
    /// </summary>
    public static string? FindMisconfiguration(RpcException failure)
    {
        if (ConnectionErrors.FindUnansweredLookup(failure) is { } lookup)
        {
            return $"{lookup}: if that node runs, check the name servers in /etc/resolv.conf";
        }

        if (ConnectionErrors.IsUnknownHost(failure))
        {
            return "its host name cannot be resolved: correct the name or check DNS";
        }

        if (ConnectionErrors.IsServerPlainText(failure))
        {
            return "it answers in plain text, but this node uses TLS: "
                + "set -tls-cert, -tls-key and -tls-ca on all nodes or on none";
        }

        if (ConnectionErrors.IsServerTlsOnly(failure))
        {
            return "it does not accept plain text: "
                + "if it runs with TLS, this node needs -tls-cert, -tls-key and -tls-ca too";
        }

        if (ConnectionErrors.WasClosedWithoutResponse(failure))
        {
            return "it closed the connection without an answer: "
                + "check that it is running, and that the TLS settings of both nodes match";
        }

        return FindCertificateRejection(failure);
    }

    /// <summary>Names the step that ran out of time; null if the call did not time out in a known step.</summary>
    public static string? FindTimeout(RpcException failure) => ConnectionErrors.GetCauses(failure)
        .FirstOrDefault(cause => cause is SocketException { SocketErrorCode: SocketError.TimedOut })?.Message;

    /// <summary>Says in a few words how a call failed: the step that timed out, or else the status code.</summary>
    public static string Summarize(RpcException failure) => FindTimeout(failure) ?? failure.StatusCode.ToString();

    /// <summary>
    /// Returns why this node rejected the other node's certificate; null for any other failure. The result is the
    /// message of the authentication exception alone, without the messages of the outer exceptions.
    /// </summary>
    public static string? FindCertificateRejection(RpcException failure)
    {
        var rejection = ConnectionErrors.GetCauses(failure).OfType<AuthenticationException>().FirstOrDefault();
        return rejection?.Message;
    }

    private static bool IsConnectFailure(Exception? cause)
    {
        if (cause is SocketException { SocketErrorCode: var socketError })
        {
            return socketError is SocketError.ConnectionRefused or SocketError.HostUnreachable
                or SocketError.NetworkUnreachable or SocketError.HostNotFound;
        }

        return cause is HttpRequestException http
            && http.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError;
    }
}
