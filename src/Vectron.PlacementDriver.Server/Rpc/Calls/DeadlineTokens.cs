using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;

namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>Provides the tokens that end a call's waits, and a default deadline for calls that have none.</summary>
internal sealed class DeadlineTokens(TimeProvider time)
{
    /// <summary>How long a call without a deadline may take.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(30);

    // Calls that begin within this time share one timer, so the default deadline may come that much earlier.
    private static readonly TimeSpan SharingWindow = TimeSpan.FromSeconds(1);

    // Vectron's worker gives its registration 2 s, and exits after five failures.
    private static readonly TimeSpan MaxBriefWait = TimeSpan.FromSeconds(1);

    private Window? currentWindow;

    /// <summary>Whether the caller has set a deadline.</summary>
    public static bool HasDeadline(ServerCallContext call) => CallDeadline.Of(call) != DateTime.MaxValue;

    /// <summary>
    /// Returns a token that is cancelled at the call's deadline, or after about <see cref="DefaultDeadline"/> if the
    /// call has no deadline. Without a deadline, a client disconnect does not cancel the token, because watching for
    /// the disconnect would cost more than serving the call.
    /// </summary>
    /// <exception cref="RpcException">The deadline had already passed when the call arrived.</exception>
    public CancellationToken GetToken(ServerCallContext call)
    {
        if (HasDeadline(call))
        {
            return call.CancellationToken;
        }

        if (CallDeadline.HadPassedOnArrival(call))
        {
            throw RpcStatus.DeadlineAlreadyPassed();
        }

        var window = Volatile.Read(ref currentWindow);
        if (window is null || time.GetElapsedTime(window.StartTimestamp) >= SharingWindow)
        {
            window = new Window(time.GetTimestamp(), new CancellationTokenSource(DefaultDeadline, time).Token);
            Volatile.Write(ref currentWindow, window);
        }

        return window.Token;
    }

    /// <summary>Waits for optional work, but leaves at least half of the caller's time for the call itself.</summary>
    /// <returns>Whether the work has ended.</returns>
    public async Task<bool> WaitBrieflyAsync(Task work, ServerCallContext call)
    {
        var timeLeft = CallDeadline.Of(call) - time.GetUtcNow().UtcDateTime;
        var wait = TimeSpan.FromTicks(Math.Clamp(timeLeft.Ticks / 2, 0, MaxBriefWait.Ticks));
        try
        {
            await work.WaitAsync(wait, time, GetToken(call));
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    // The token source is never disposed, because calls may still be using its token. The source releases its timer
    // when the timeout expires.
    private sealed record Window(long StartTimestamp, CancellationToken Token);
}
