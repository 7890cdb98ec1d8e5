using Grpc.Core;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Counts calls in flight and refuses new calls once the node stops.</summary>
internal sealed class CallGate : IDisposable
{
    private readonly CancellationTokenSource closing = new();
    private readonly TaskCompletionSource idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int inFlight;
    private volatile bool closed;

    /// <summary>
    /// Cancelled when the gate closes. Streams observe this token, because they would never end by themselves.
    /// </summary>
    public CancellationToken Closing => closing.Token;

    /// <summary>Whether calls are refused.</summary>
    public bool IsClosed => closed;

    /// <summary>Calls in flight.</summary>
    public int InFlight => Volatile.Read(ref inFlight);

    /// <summary>
    /// Admits a call, or returns false if the call must be refused. Call <see cref="Leave"/> once for each admitted
    /// call.
    /// </summary>
    public bool TryEnter()
    {
        // Count first, with a full fence: either this method sees that the gate is closed, or CloseAsync sees the count.
        Interlocked.Increment(ref inFlight);
        if (!closed)
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Records that a call has ended.</summary>
    public void Leave()
    {
        if (Interlocked.Decrement(ref inFlight) == 0 && closed)
        {
            idle.TrySetResult();
        }
    }

    /// <summary>Refuses new calls from now on; the task completes when the calls in flight have ended.</summary>
    public Task CloseAsync()
    {
        closed = true;
        Interlocked.MemoryBarrier();
        if (InFlight == 0)
        {
            idle.TrySetResult();
        }

        closing.Cancel();
        return idle.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => closing.Dispose();

    /// <summary>The error for calls that arrive while the node stops.</summary>
    public static RpcException Stopping() => RpcStatus.Unavailable("this node is stopping: call another node");
}
