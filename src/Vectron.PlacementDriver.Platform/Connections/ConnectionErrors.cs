using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using Grpc.Core;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>Tells from the exceptions of a failed gRPC call what happened to its connection.</summary>
public static class ConnectionErrors
{
    /// <summary>The exceptions that caused the failure, from the outermost to the innermost.</summary>
    public static IEnumerable<Exception> GetCauses(RpcException failure)
    {
        for (var cause = failure.Status.DebugException; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }

    /// <summary>Whether the server's host name cannot be resolved, so that no connection was even tried.</summary>
    public static bool IsUnknownHost(RpcException failure) => GetCauses(failure).Any(IsFailedNameLookup);

    /// <summary>
    /// If the name servers were silent or reported an error, returns a phrase that says so and names the host.
    /// Otherwise returns null. <see cref="IsUnknownHost"/> holds for these failures too.
    /// </summary>
    public static string? FindUnansweredLookup(RpcException failure) => GetCauses(failure)
        .FirstOrDefault(cause => cause is SocketException { SocketErrorCode: SocketError.TryAgain })?.Message;

    /// <summary>Whether the server refused a connection in plain text, as a node with TLS does.</summary>
    public static bool IsServerTlsOnly(RpcException failure)
    {
        // The HTTP/2 error code INADEQUATE_SECURITY. See RFC 9113, section 7.
        const long InadequateSecurity = 0xc;
        return GetCauses(failure).Any(cause => cause is HttpProtocolException { ErrorCode: InadequateSecurity });
    }

    /// <summary>Whether the server answered a TLS handshake in plain text, as a node without TLS does.</summary>
    public static bool IsServerPlainText(RpcException failure) => GetCauses(failure).Any(IsInvalidTlsFrame);

    /// <summary>
    /// Whether the server accepted the connection, and then closed or reset it without an answer. A node does that
    /// when it is killed, and a proxy when its node is down. A node of the first release refuses plain text this way.
    /// </summary>
    /// <remarks>
    /// This does not prove that the request was never sent. The exception depends on timing: .NET may notice the end
    /// of the connection while it connects, while it sets up HTTP/2, or while it waits for the response. In rare
    /// cases, .NET reports an early answer in another protocol in the same way.
    /// </remarks>
    public static bool WasClosedWithoutResponse(RpcException failure)
    {
        // Once a response has begun, a broken connection is reported as an IOException instead.
        if (failure.Status.DebugException is not (HttpRequestException or SocketException))
        {
            return false;
        }

        return GetCauses(failure)
            .Any(cause => IsReset(cause) || IsUnfinishedHandshake(cause) || IsMissingResponse(cause));
    }

    /// <summary>
    /// Returns a failure's detail for a user. If the gRPC library has made the detail up from its exceptions, this says
    /// in plain words what happened instead.
    /// </summary>
    public static string GetPlainDetail(RpcException failure)
    {
        var causes = GetCauses(failure).ToArray();
        if (causes.Length == 0 || !failure.Status.Detail.StartsWith("Error ", StringComparison.Ordinal))
        {
            return failure.Status.Detail;
        }

        // .NET gives these two failures no error code, so only their messages identify them.
        if (causes.Any(cause => cause.Message.Contains("KeepAlivePing", StringComparison.Ordinal)))
        {
            return "it stopped answering, even to pings";
        }

        if (causes.Any(cause => cause.Message.Contains("unspecified addresses", StringComparison.Ordinal)))
        {
            return "that is an address to listen on: to connect, name the host, such as localhost";
        }

        if (WasClosedWithoutResponse(failure))
        {
            return "it closed the connection without an answer";
        }

        return causes[^1] switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "nothing is listening there",
            SocketException or CryptographicException or AuthenticationException => DescribeSystemError(causes[^1]),
            TimeoutException or OperationCanceledException => "it did not answer in time",
            HttpProtocolException => "it ended the call with an HTTP/2 error",
            FileNotFoundException or UnauthorizedAccessException => causes[^1].Message.TrimEnd('.'),
            _ => "the connection broke",
        };
    }

    // OpenSSL puts its error code and the name of its library before the reason.
    private static string DescribeSystemError(Exception cause) =>
        $"the connection failed: {cause.Message.Split("::")[^1].TrimEnd('.')}";

    // SslStream gives this failure no error code, so only the message identifies it.
    private static bool IsInvalidTlsFrame(Exception cause) =>
        cause is AuthenticationException && cause.Message.Contains("the frame size", StringComparison.Ordinal);

    private static bool IsFailedNameLookup(Exception cause) =>
        cause is SocketException socket
        && socket.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain;

    // After a reset, a write can fail with Shutdown (EPIPE). Reading the remote address can fail with NotConnected.
    private static bool IsReset(Exception cause) =>
        cause is SocketException socket
        && socket.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown or SocketError.NotConnected;

    // .NET gives this failure no error code if it occurs before the request is sent, so only the message identifies it.
    private static bool IsUnfinishedHandshake(Exception cause) =>
        cause.Message.Contains("did not complete the HTTP/2 handshake", StringComparison.Ordinal);

    private static bool IsMissingResponse(Exception cause) =>
        cause is HttpRequestException http
        && http.HttpRequestError is HttpRequestError.InvalidResponse or HttpRequestError.ResponseEnded;
}
