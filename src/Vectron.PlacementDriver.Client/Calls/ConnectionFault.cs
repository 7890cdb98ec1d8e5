using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Explains connection failures, and detects the failures that retrying cannot fix.</summary>
internal static class ConnectionFault
{
    // The HTTP/2 error code HTTP_1_1_REQUIRED. See RFC 9113, section 7.
    private const long Http11Required = 0xd;

    /// <summary>
    /// Describes a connection failure, or returns null for other failures. The text is displayed after the node's
    /// address, so "it" refers to the node.
    /// </summary>
    public static string? Describe(RpcException failure)
    {
        if (ConnectionErrors.FindUnansweredLookup(failure) is { } lookup)
        {
            return lookup;
        }

        if (ConnectionErrors.IsUnknownHost(failure))
        {
            return "its host name cannot be resolved";
        }

        if (ConnectionProgress.WasConnectCancelled(failure))
        {
            return ConnectionProgress.ConnectionTimeout;
        }

        if (IsConnectionRefused(failure))
        {
            return "nothing is listening there: is the node running?";
        }

        if (ConnectionErrors.IsServerPlainText(failure))
        {
            return "it answers in plain text, and this client speaks TLS";
        }

        if (ConnectionErrors.IsServerTlsOnly(failure))
        {
            return "it speaks TLS, and this client speaks plain text";
        }

        if (IsServerHttp1Only(failure))
        {
            return "it does not speak HTTP/2: is this the node's gRPC address?";
        }

        if (ConnectionErrors.WasClosedWithoutResponse(failure))
        {
            return "it closed the connection without an answer";
        }

        if (GetCertificateRejectionReason(failure) is { } rejection)
        {
            return rejection;
        }

        var detail = ConnectionErrors.GetPlainDetail(failure);
        return detail == failure.Status.Detail ? null : detail;
    }

    /// <summary>
    /// Whether the failure is permanent: only one side uses TLS, or this client rejects the node's certificate.
    /// </summary>
    public static bool IsPermanent(RpcException failure)
    {
        var onlyOneSideUsesTls = ConnectionErrors.IsServerPlainText(failure)
            || ConnectionErrors.IsServerTlsOnly(failure);
        return onlyOneSideUsesTls || GetCertificateRejectionReason(failure) is not null;
    }

    /// <summary>
    /// Returns the failure's status, or UNAVAILABLE for a closed connection. The gRPC library sometimes reports that as
    /// INTERNAL, which would read as a bug in the node.
    /// </summary>
    public static StatusCode GetStatusCode(RpcException failure) =>
        ConnectionErrors.WasClosedWithoutResponse(failure) ? StatusCode.Unavailable : failure.StatusCode;

    private static bool IsConnectionRefused(RpcException failure) =>
        ConnectionErrors.GetCauses(failure)
            .Any(cause => cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused });

    private static bool IsServerHttp1Only(RpcException failure)
    {
        var causes = ConnectionErrors.GetCauses(failure).ToList();
        if (causes.Any(cause => cause is HttpProtocolException { ErrorCode: Http11Required }))
        {
            return true;
        }

        // With TLS, the handshake fails already, because the two sides have no protocol in common.
        return causes.Any(cause => cause.Message.Contains("no application protocol", StringComparison.Ordinal));
    }

    // ConnectionSecurity rejects a node's certificate with an AuthenticationException that has no inner exception.
    private static string? GetCertificateRejectionReason(RpcException failure) =>
        ConnectionErrors.GetCauses(failure)
            .FirstOrDefault(cause => cause is AuthenticationException { InnerException: null })?.Message;
}
