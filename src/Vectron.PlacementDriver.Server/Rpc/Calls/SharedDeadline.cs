namespace Vectron.PlacementDriver.Server.Rpc.Calls;

/// <summary>
/// Provides a deadline for calls that arrive without a deadline. All calls that begin within the same second share one
/// timer.
/// </summary>
/// <param name="timeout">How long calls may take. The deadline may fire up to a second early.</param>
/// <param name="time">The clock.</param>
internal sealed class SharedDeadline(TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan SharingWindow = TimeSpan.FromSeconds(1);

    private Shared? newest;

    /// <summary>The token of a call that begins now.</summary>
    public CancellationToken Token
    {
        get
        {
            var current = Volatile.Read(ref newest);
            if (current is null || time.GetElapsedTime(current.Began) >= SharingWindow)
            {
                Volatile.Write(ref newest, current = new Shared(time.GetTimestamp(), new CancellationTokenSource(timeout, time).Token));
            }

            return current.Token;
        }
    }

    // The token source is never disposed: calls may hold the token until it fires, which also releases its timer.
    private sealed record Shared(long Began, CancellationToken Token);
}
