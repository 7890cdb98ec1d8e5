using Grpc.Core;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Tells how far a failed attempt got.</summary>
internal static class AttemptFailure
{
    /// <summary>Whether the request never reached the node.</summary>
    public static bool FailedToConnect(RpcException failure)
    {
        var httpFailure = failure.Status.DebugException as HttpRequestException;
        var isConnectError = httpFailure?.HttpRequestError is HttpRequestError.ConnectionError
            or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError;

        // The permanent faults are TLS mismatches and rejected node certificates, so they prevent a connection too.
        return isConnectError || ConnectionFault.IsPermanent(failure);
    }

    /// <summary>Whether the node told the client to call the leader instead.</summary>
    public static bool IsRedirect(RpcException failure) => CallMetadata.GetLeaderAddress(failure.Trailers) is not null;

    /// <summary>Whether the attempt certainly changed nothing, so that even a write can be repeated.</summary>
    public static bool ProvesNothingWritten(RpcException failure)
    {
        if (FailedToConnect(failure) || IsRedirect(failure))
        {
            return true;
        }

        return failure.StatusCode == StatusCode.Unavailable && CallMetadata.ProvesNothingWritten(failure.Trailers);
    }
}
