namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Provides a default deadline for calls that arrive without one. All calls that begin within the same second share a
/// single timer.
/// </summary>
/// <param name="timeout">How long calls may take. The deadline may fire up to a second early.</param>
/// <param name="time">The clock.</param>
internal sealed class SharedDeadline(TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan SharingWindow = TimeSpan.FromSeconds(1);

    private Window? currentWindow;

    /// <summary>The cancellation token for a call that begins now.</summary>
    public CancellationToken Token
    {
        get
        {
            var current = Volatile.Read(ref currentWindow);
            if (current is null || time.GetElapsedTime(current.StartTimestamp) >= SharingWindow)
            {
                current = new Window(time.GetTimestamp(), new CancellationTokenSource(timeout, time).Token);
                Volatile.Write(ref currentWindow, current);
            }

            return current.Token;
        }
    }

    // The token source is never disposed, because calls may still be using its token. The source releases its timer
    // when the timeout expires.
    private sealed record Window(long StartTimestamp, CancellationToken Token);
}
