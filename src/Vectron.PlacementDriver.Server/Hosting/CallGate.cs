using Grpc.Core;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Counts calls in flight and refuses new calls once the node stops.</summary>
internal sealed class CallGate : IDisposable
{
    private readonly CancellationTokenSource closingSource = new();
    private readonly TaskCompletionSource drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int inFlightCount;
    private volatile bool isClosed;

    /// <summary>
    /// Cancelled when the gate closes. Streams observe this token, because they would never end by themselves.
    /// </summary>
    public CancellationToken ClosingToken => closingSource.Token;

    /// <summary>Whether calls are refused.</summary>
    public bool IsClosed => isClosed;

    /// <summary>The number of calls in flight.</summary>
    public int InFlightCount => Volatile.Read(ref inFlightCount);

    /// <summary>
    /// Admits a call, or returns false if the call must be refused. Call <see cref="Leave"/> once for each admitted
    /// call.
    /// </summary>
    public bool TryEnter()
    {
        // Increment before checking the flag. The increment is a full memory fence, so either this method sees that the
        // gate is closed, or CloseAsync sees the new count.
        Interlocked.Increment(ref inFlightCount);
        if (!isClosed)
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Records that a call has ended.</summary>
    public void Leave()
    {
        var remainingCalls = Interlocked.Decrement(ref inFlightCount);
        if (remainingCalls == 0 && isClosed)
        {
            drained.TrySetResult();
        }
    }

    /// <summary>Refuses new calls from now on; the task completes when the calls in flight have ended.</summary>
    public Task CloseAsync()
    {
        isClosed = true;

        // TryEnter must be able to see the flag before the count is read here.
        Interlocked.MemoryBarrier();
        if (InFlightCount == 0)
        {
            drained.TrySetResult();
        }

        closingSource.Cancel();
        return drained.Task;
    }

    /// <inheritdoc/>
    public void Dispose() => closingSource.Dispose();

    /// <summary>Creates the error for calls that arrive while the node is stopping.</summary>
    public static RpcException CreateStoppingException() => RpcStatus.Unavailable("this node is stopping: call another node");
}
