using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Vectron.PlacementDriver.GrpcServing;

/// <summary>
/// Enforces a call's deadline in place of the gRPC library. Every gRPC listener needs <see cref="InvokeAsync"/>.
/// </summary>
/// <remarks>
/// The library would complete the response from a timer's thread. That frees the buffer which the call may still be
/// filling, and Kestrel gives it to another call. Here the timer only cancels the call's waits, and nothing but the
/// call itself completes its response.
/// </remarks>
/// <param name="expiresAt">The deadline in UTC.</param>
public sealed class CallDeadline(DateTime expiresAt)
{
    // A timer cannot wait much longer. A later deadline is left to the caller.
    private static readonly TimeSpan MaxTimerDelay = TimeSpan.FromDays(49);

    // Timers follow a coarse clock, and may fire this much too early.
    private static readonly TimeSpan TimerTolerance = TimeSpan.FromMilliseconds(14);

    // Marks a call that arrived with no time left. It gets no timer, so that its handler can say that nothing was done.
    private static readonly CallDeadline PassedOnArrival = new(DateTime.MaxValue);

    private readonly DateTime expiresAt = expiresAt;
    private volatile bool hasTimerFired;
    private bool keepsStatus;

    private static DateTime Now => TimeProvider.System.GetUtcNow().UtcDateTime;

    /// <summary>Returns the call's deadline in UTC, or <see cref="DateTime.MaxValue"/> if it has none.</summary>
    public static DateTime Of(ServerCallContext call) => Find(call)?.expiresAt ?? DateTime.MaxValue;

    /// <summary>Whether the call's deadline has passed while it ran.</summary>
    public static bool HasPassed(ServerCallContext call) =>
        Find(call) is { } deadline && (deadline.hasTimerFired || Now >= deadline.expiresAt);

    /// <summary>Whether the call arrived with no time left. <see cref="Of"/> then reports no deadline.</summary>
    public static bool HadPassedOnArrival(ServerCallContext call) => Find(call) == PassedOnArrival;

    /// <summary>Lets the call send its own status, even if its deadline passes before it has ended.</summary>
    public static void KeepStatus(ServerCallContext call) => Find(call)?.keepsStatus = true;

    /// <summary>Hides the caller's timeout from the gRPC library, and runs the call under that timeout.</summary>
    /// <param name="context">The call.</param>
    /// <param name="next">The rest of the pipeline.</param>
    /// <param name="onExpired">Gets the call and its timeout if its status is replaced with DEADLINE_EXCEEDED.</param>
    public static Task InvokeAsync(
        HttpContext context, RequestDelegate next, Action<HttpContext, TimeSpan>? onExpired = null)
    {
        var headers = context.Request.Headers;
        var header = headers.GrpcTimeout;
        if (header.Count == 0)
        {
            return next(context);
        }

        headers.Remove(GrpcTimeout.Header);
        if (GrpcTimeout.Parse(header) is not { } timeout)
        {
            return next(context);
        }

        if (timeout == TimeSpan.Zero)
        {
            context.Features.Set(PassedOnArrival);
            return next(context);
        }

        var fitsTimer = timeout <= MaxTimerDelay;
        var deadline = new CallDeadline(Now + (fitsTimer ? timeout : MaxTimerDelay));
        context.Features.Set(deadline);
        return fitsTimer ? deadline.RunAsync(context, next, timeout, onExpired) : next(context);
    }

    // Every call runs this several times. In a native program, the indexer is faster than the generic Get method.
    private static CallDeadline? Find(ServerCallContext call) =>
        (CallDeadline?)call.GetHttpContext().Features[typeof(CallDeadline)];

    private async Task RunAsync(
        HttpContext context, RequestDelegate next, TimeSpan timeout, Action<HttpContext, TimeSpan>? onExpired)
    {
        var requestBody = context.Request.BodyReader;
        using var source = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var cancellation = Task.CompletedTask;

        // The library hands this token to the handler.
        context.RequestAborted = source.Token;

        // Disposal waits for a running callback, which must end before Kestrel reuses the reader for another call.
        await using (new Timer(Expire, state: null, timeout + TimerTolerance, Timeout.InfiniteTimeSpan))
        {
            await next(context);
        }

        // A callback of the token that throws fails this call. On the timer's thread, it would end the process.
        await cancellation;
        if (hasTimerFired && !keepsStatus)
        {
            SetDeadlineExceeded(context);
            onExpired?.Invoke(context, timeout);
        }

        void Expire(object? state)
        {
            hasTimerFired = true;
            cancellation = source.CancelAsync();
            CancelRead(requestBody);
        }
    }

    // The library waits for a request's messages without the token.
    private static void CancelRead(PipeReader requestBody)
    {
        try
        {
            requestBody.CancelPendingRead();
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            // The stream was reset. Kestrel repeats the reason here, and has already ended any read with it.
        }
    }

    private static void SetDeadlineExceeded(HttpContext context)
    {
        var trailers = context.Response.HasStarted
            ? context.Features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers
            : context.Response.Headers;
        trailers.GrpcStatus = StatusCode.DeadlineExceeded.ToString("D");
        trailers.GrpcMessage = "Deadline Exceeded";
    }
}
