using Grpc.Core;
using Grpc.Core.Interceptors;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Wraps every call of the placement service: refuses calls while the node is stopping, turns errors into statuses,
/// sets trailers, and records metrics and logs.
/// </summary>
internal sealed partial class RpcInterceptor(
    CallGate gate, AdmissionLimiters limiters, IReplicationHost replication, ServerMetrics metrics, TimeProvider time, ILoggerFactory loggerFactory) : Interceptor
{
    // Keep the category name of the first release: operators filter by it.
    private readonly ILogger logger = loggerFactory.CreateLogger("Vectron.PlacementDriver.Server.Rpc.CallEdge");

    private static readonly TimeSpan SlowCallThreshold = TimeSpan.FromSeconds(1);

    private static readonly Metadata.Entry[] RoleTrailers =
        [.. Enum.GetValues<RaftRole>().Select(role => new Metadata.Entry(RpcMetadata.Role, RoleName.Of(role)))];

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var startTimestamp = time.GetTimestamp();
        var limiter = limiters.FindRule(context.Method)?.Limiter;
        limiter?.Enter();
        var isAdmitted = gate.TryEnter();
        var status = StatusCode.OK;
        try
        {
            return isAdmitted
                ? await continuation(request, context)
                : throw CallGate.CreateStoppingException();
        }
#pragma warning disable CA1031 // This interceptor is the only place that converts exceptions to gRPC statuses.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            var error = RpcStatus.From(exception, context, HasDeadlinePassed(context));
            status = error.StatusCode;
            LogFailure(context, error, exception);
            throw error;
        }
        finally
        {
            SetTrailers(context);
            if (isAdmitted)
            {
                gate.Leave();
            }

            var endTimestamp = time.GetTimestamp();
            limiter?.Exit(endTimestamp);
            RecordCompletedCall(context, status, time.GetElapsedTime(startTimestamp, endTimestamp));
        }
    }

    /// <summary>
    /// Refuses new streams while the node is stopping. The node does not wait for open streams, because each stream
    /// ends by itself when <see cref="CallGate.ClosingToken"/> is signalled.
    /// </summary>
    /// <inheritdoc/>
    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            if (gate.IsClosed)
            {
                throw CallGate.CreateStoppingException();
            }

            await continuation(request, responseStream, context);
        }
#pragma warning disable CA1031 // This interceptor is the only place that converts exceptions to gRPC statuses.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            var error = RpcStatus.From(exception, context, HasDeadlinePassed(context));
            LogFailure(context, error, exception);
            throw error;
        }
    }

    private static string GetMethodName(ServerCallContext context) => context.Method[(context.Method.LastIndexOf('/') + 1)..];

    private void RecordCompletedCall(ServerCallContext context, StatusCode status, TimeSpan elapsed)
    {
        var method = GetMethodName(context);
        elapsed -= elapsed >= FirstRoutes.PollInterval ? FirstRoutes.GetWaitedTime(context) : TimeSpan.Zero;
        metrics.RecordCall(method, status, elapsed);
        if (status != StatusCode.Cancelled)
        {
            context.GetHttpContext().Features.Get<FrameBudget>()?.RecordAnsweredCall();
        }

        if (status == StatusCode.OK && elapsed > SlowCallThreshold)
        {
            Log.SlowCall(logger, method, context.Peer, (long)elapsed.TotalMilliseconds);
        }
    }

    private bool HasDeadlinePassed(ServerCallContext context) =>
        context.Deadline != DateTime.MaxValue && time.GetUtcNow().UtcDateTime >= context.Deadline;

    private void SetTrailers(ServerCallContext context)
    {
        AppliedIndexTrailer.SetIfMissing(context, replication.Current);
        context.ResponseTrailers.Add(RoleTrailers[(int)replication.Role]);
    }

    private void LogFailure(ServerCallContext context, RpcException error, Exception exception)
    {
        var (method, peer) = (GetMethodName(context), context.Peer);
        if (error.StatusCode == StatusCode.Internal)
        {
            Log.BrokenCall(logger, exception, method, peer);
        }
        else
        {
            Log.FailedCall(logger, method, peer, error.StatusCode, error.Status.Detail);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3100, LogLevel.Information, "{Method} from {Peer} took {ElapsedMs} ms")]
        public static partial void SlowCall(ILogger logger, string method, string peer, long elapsedMs);

        [LoggerMessage(3101, LogLevel.Debug, "{Method} from {Peer} failed with {Status}: {Detail}")]
        public static partial void FailedCall(ILogger logger, string method, string peer, StatusCode status, string detail);

        [LoggerMessage(3102, LogLevel.Error, "{Method} from {Peer} failed unexpectedly")]
        public static partial void BrokenCall(ILogger logger, Exception exception, string method, string peer);
    }
}
