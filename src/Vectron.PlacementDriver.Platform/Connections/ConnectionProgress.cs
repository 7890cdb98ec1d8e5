using System.Net.Sockets;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Tracks how far the connections to one server have got, so that a timeout can name the step that ran out. A call's
/// own exception cannot: its deadline looks the same in every step. This class is thread-safe.
/// </summary>
/// <remarks>As a channel's interceptor, it explains the timeouts of all unary calls.</remarks>
/// <param name="time">The clock.</param>
public sealed class ConnectionProgress(TimeProvider time) : Interceptor
{
    /// <summary>Describes a timeout of the step <see cref="Step.Connection"/>.</summary>
    public const string ConnectionTimeout = "the attempt to connect timed out";

    // Guards all fields below.
    private readonly Lock sync = new();
    private readonly List<Stream> connections = [];
    private Step latestStep = Step.Connection;
    private string latestHost = "";
    private Step stepBeforeLookup;
    private long lookupStartedAt;

    /// <summary>Creates a tracker that uses the system's clock.</summary>
    public ConnectionProgress()
        : this(TimeProvider.System)
    {
    }

    /// <summary>What a call waits for.</summary>
    internal enum Step
    {
        Lookup,
        Connection,
        ConnectionToLastKnownAddress,
        Handshake,
        Answer,
    }

    /// <summary>Whether the server has accepted the latest connection, or another one is still open.</summary>
    public bool IsConnected => GetCurrent().Step == Step.Answer;

    /// <summary>Whether a call ended at its deadline, or at the handler's connect timeout, without an answer.</summary>
    /// <remarks>The gRPC library reports the connect timeout as CANCELLED.</remarks>
    public static bool HasTimedOut(RpcException failure) => failure.StatusCode switch
    {
        StatusCode.DeadlineExceeded => failure.Status.Detail.Length == 0,
        StatusCode.Cancelled => failure.Status.DebugException?.GetBaseException() is TimeoutException,
        _ => false,
    };

    /// <summary>Whether the handler's connect timeout ended the attempts at the server's addresses.</summary>
    /// <remarks>The handler does not recognize that cancellation as its own, and reports a failed connection.</remarks>
    public static bool WasConnectCancelled(RpcException failure) =>
        failure.Status.DebugException is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError, InnerException: OperationCanceledException,
        };

    /// <summary>Records that an attempt to connect has reached a step.</summary>
    internal void Record(Step step, string host)
    {
        lock (sync)
        {
            if (step == Step.Lookup && latestStep != Step.Lookup)
            {
                var followsFailedAttempt = latestHost.Length > 0 && latestStep != Step.Answer;
                stepBeforeLookup = followsFailedAttempt ? latestStep : Step.Lookup;
                lookupStartedAt = time.GetTimestamp();
            }

            latestStep = step;
            latestHost = host;
        }
    }

    /// <summary>Records a connection that is ready for calls. It is a handler's filter for plaintext streams.</summary>
    public ValueTask<Stream> RecordConnectionAsync(SocketsHttpPlaintextStreamFilterContext context, CancellationToken _)
    {
        lock (sync)
        {
            connections.RemoveAll(connection => !connection.CanRead);
            connections.Add(context.PlaintextStream);
            latestStep = Step.Answer;
        }

        return ValueTask.FromResult(context.PlaintextStream);
    }

    /// <summary>
    /// Describes a timeout at this moment. The error is <see cref="SocketError.TryAgain"/> during the lookup, as if the
    /// system had given up, and <see cref="SocketError.TimedOut"/> later.
    /// </summary>
    public SocketException DescribeTimeout()
    {
        var (step, host) = GetCurrent();
        var message = step switch
        {
            Step.Lookup => $"no name server answered the lookup of {host} in time",
            Step.Connection => ConnectionTimeout,
            Step.ConnectionToLastKnownAddress =>
                $"{ConnectionTimeout} at its last known address, and the lookup of {host} fails or is slow",
            Step.Handshake => "the TLS handshake timed out",
            _ => "it accepted the connection, but the answer timed out",
        };
        return new SocketException((int)(step == Step.Lookup ? SocketError.TryAgain : SocketError.TimedOut), message);
    }

    /// <summary>Names the step in the detail and the cause of a call that has timed out.</summary>
    /// <param name="status">The status code to report.</param>
    public RpcException ExplainTimeout(StatusCode status)
    {
        var cause = DescribeTimeout();
        return new RpcException(new Status(status, cause.Message, new TimeoutException(cause.Message, cause)));
    }

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var call = continuation(request, context);
        return new AsyncUnaryCall<TResponse>(
            AwaitAndExplainAsync(call), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    private async Task<TResponse> AwaitAndExplainAsync<TResponse>(AsyncUnaryCall<TResponse> call)
    {
        try
        {
            return await call.ResponseAsync.ConfigureAwait(false);
        }
        catch (RpcException failure) when (HasTimedOut(failure) || WasConnectCancelled(failure))
        {
            throw ExplainTimeout(failure.StatusCode);
        }
    }

    // While a connection is open, calls use it, whatever becomes of an attempt to open another one.
    private (Step Step, string Host) GetCurrent()
    {
        lock (sync)
        {
            if (connections.Exists(connection => connection.CanRead))
            {
                return (Step.Answer, latestHost);
            }

            // A waiting call starts a new attempt just as the last one times out. That is no fault of the new lookup.
            var isLookupNew = latestStep == Step.Lookup
                && time.GetElapsedTime(lookupStartedAt) < NameResolver.SlowLookup;
            return (isLookupNew ? stepBeforeLookup : latestStep, latestHost);
        }
    }
}
