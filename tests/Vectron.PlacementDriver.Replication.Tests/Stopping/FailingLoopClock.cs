using System.Diagnostics;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Stopping;

/// <summary>
/// Makes one background loop fail just after the stop signal, through the one thing that all loops use: a timer. A
/// periodic timer throws when its loop disposes it. A loop of delays is held at its second delay, which then throws.
/// </summary>
internal sealed class FailingLoopClock(string loop) : TimeProvider
{
    public const string Reason = "injected failure";

    private readonly TaskCompletionSource<Action> firstTick = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource armed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource stopping = new();

    /// <summary>Whether the first delay or timeout fails already, without waiting for the stop signal.</summary>
    public bool FailsAtOnce { get; init; }

    /// <summary>Whether the loops have received the stop signal.</summary>
    public bool HasSeenStop => stopping.Task.IsCompleted;

    /// <summary>Brings the loop to the point at which the stop signal makes it fail.</summary>
    public async Task ArmAsync()
    {
        _ = Task.Run(await firstTick.Task);
        await armed.Task;
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var owner = FindCallingClass();
        if (owner != loop)
        {
            // The watchdog disposes its timer when it gets the stop signal.
            return owner == nameof(Watchdog)
                ? new IdleTimer(() => stopping.TrySetResult())
                : base.CreateTimer(callback, state, dueTime, period);
        }

        if (period != Timeout.InfiniteTimeSpan)
        {
            firstTick.SetResult(armed.SetResult);
            return new IdleTimer(() => throw CreateFailure());
        }

        if (FailsAtOnce)
        {
            throw CreateFailure();
        }

        if (firstTick.TrySetResult(() => callback(state)))
        {
            return new IdleTimer(() => { });
        }

        armed.SetResult();
        stopping.Task.Wait();
        throw CreateFailure();
    }

    private static RpcException CreateFailure() => new(new Status(StatusCode.Unavailable, Reason));

    private static string? FindCallingClass()
    {
        var caller = new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType)
            .FirstOrDefault(type => type?.Assembly == typeof(ReplicationHost).Assembly);

        // The code of an async method is in a nested type.
        return caller?.FullName?.Split('+')[0].Split('.')[^1];
    }

    private sealed class IdleTimer(Action onDispose) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose() => onDispose();

        public ValueTask DisposeAsync() => throw new NotSupportedException();
    }
}
