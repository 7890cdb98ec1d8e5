using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Explains connection failures, and detects the failures that retrying cannot fix.</summary>
internal static class ConnectionFault
{
    // Error codes of HTTP/2: RFC 9113, section 7.
    private const long InadequateSecurity = 0xc;
    private const long Http11Required = 0xd;

    /// <summary>
    /// Describes a connection failure, or returns null for other failures. The text is displayed after the node's
    /// address, so "it" refers to the node.
    /// </summary>
    public static string? Describe(RpcException failure)
    {
        if (IsUnknownHost(failure))
        {
            return "its host name cannot be resolved";
        }

        if (IsConnectionRefused(failure))
        {
            return "nothing is listening there: is the node running?";
        }

        if (IsServerPlainText(failure))
        {
            return "it answers in plain text, and this client speaks TLS";
        }

        if (IsServerTlsOnly(failure))
        {
            return "it speaks TLS, and this client speaks plain text";
        }

        if (IsServerHttp1Only(failure))
        {
            return "it does not speak HTTP/2: is this the node's gRPC address?";
        }

        if (WasClosedWithoutResponse(failure))
        {
            return "it closed the connection without an answer";
        }

        return GetCertificateRejectionReason(failure);
    }

    /// <summary>
    /// Whether the failure is permanent: only one side uses TLS, or this client rejects the node's certificate.
    /// </summary>
    public static bool IsPermanent(RpcException failure)
    {
        var onlyOneSideUsesTls = IsServerPlainText(failure) || IsServerTlsOnly(failure);
        return onlyOneSideUsesTls || GetCertificateRejectionReason(failure) is not null;
    }

    private static bool IsUnknownHost(RpcException failure) =>
        GetSocketErrors(failure)
            .Any(error => error is SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain);

    private static bool IsConnectionRefused(RpcException failure) =>
        GetSocketErrors(failure).Contains(SocketError.ConnectionRefused);

    // A server without TLS does not reply with a handshake, so SslStream reports an invalid frame.
    private static bool IsServerPlainText(RpcException failure) =>
        GetCauses(failure)
            .OfType<AuthenticationException>()
            .Any(cause => cause.Message.Contains("frame", StringComparison.Ordinal));

    private static bool IsServerTlsOnly(RpcException failure) => HasHttp2Error(failure, InadequateSecurity);

    private static bool IsServerHttp1Only(RpcException failure)
    {
        if (HasHttp2Error(failure, Http11Required))
        {
            return true;
        }

        // With TLS, the handshake fails already, because the two sides have no protocol in common.
        return GetCauses(failure)
            .Any(cause => cause.Message.Contains("no application protocol", StringComparison.Ordinal));
    }

    // This happens, for example, when a node is shutting down, or when a proxy's backend node is down.
    private static bool WasClosedWithoutResponse(RpcException failure) =>
        failure.Status.DebugException is HttpRequestException cause
        && cause.HttpRequestError is HttpRequestError.InvalidResponse or HttpRequestError.ResponseEnded;

    // ConnectionSecurity rejects a node's certificate with an AuthenticationException that has no inner exception.
    private static string? GetCertificateRejectionReason(RpcException failure) =>
        GetCauses(failure).FirstOrDefault(cause => cause is AuthenticationException { InnerException: null })?.Message;

    private static IEnumerable<SocketError> GetSocketErrors(RpcException failure) =>
        GetCauses(failure).OfType<SocketException>().Select(cause => cause.SocketErrorCode);

    private static bool HasHttp2Error(RpcException failure, long errorCode) =>
        GetCauses(failure).OfType<HttpProtocolException>().Any(cause => cause.ErrorCode == errorCode);

    private static IEnumerable<Exception> GetCauses(RpcException failure)
    {
        for (var cause = failure.Status.DebugException; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }
}
