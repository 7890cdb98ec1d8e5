namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Signals leader changes, so that callers can stop waiting for the old leader and retry with the new leader. It also
/// tracks how long there has been no leader, so that callers can fail fast. When the node stops, it ends the waits.
/// </summary>
internal sealed class LeaderMonitor : IDisposable
{
    private readonly TimeProvider time;
    private readonly CancellationTokenSource stopSource;

    // NotifyLeaderChanged replaces this source, and then cancels the old source.
    private CancellationTokenSource leaderChangedSource = new();

    // NotifyLeaderChanged updates both fields. The timestamp matters only while no leader is known.
    private long leaderLostTimestamp;
    private volatile bool isLeaderKnown;

    /// <summary>Creates a monitor for a node that has no leader yet.</summary>
    public LeaderMonitor(TimeProvider? time = null)
    {
        this.time = time ?? TimeProvider.System;
        stopSource = new CancellationTokenSource(Timeout.InfiniteTimeSpan, this.time);
        leaderLostTimestamp = this.time.GetTimestamp();
    }

    /// <summary>
    /// Cancelled at the next change of leader, or together with <see cref="StoppedToken"/>. Each change of leader
    /// creates a new token.
    /// </summary>
    public CancellationToken LeaderChangedToken => Volatile.Read(ref leaderChangedSource).Token;

    /// <summary>Cancelled when this node is stopping and no longer waits for anything that a leader must send.</summary>
    public CancellationToken StoppedToken => stopSource.Token;

    /// <summary>Creates the error for a call that was given up because of <see cref="StoppedToken"/>.</summary>
    public static ReplicationException CreateStoppedException() =>
        new(ReplicationFailure.Unavailable, "this node is stopping and does not hear from a leader; try another node");

    /// <summary>Cancels <see cref="StoppedToken"/> after a delay.</summary>
    public void StopAfter(TimeSpan delay)
    {
        // The stop must also wake the callers that are waiting for a leader.
        _ = stopSource.Token.Register(CancelLeaderChangedToken);
        stopSource.CancelAfter(delay);
    }

    private void CancelLeaderChangedToken() => _ = Volatile.Read(ref leaderChangedSource).CancelAsync();

    /// <summary>Whether no leader has been known for longer than the given time.</summary>
    public bool IsLeaderlessFor(TimeSpan duration)
    {
        if (isLeaderKnown)
        {
            return false;
        }

        var timeWithoutLeader = time.GetElapsedTime(Volatile.Read(ref leaderLostTimestamp));
        return timeWithoutLeader > duration;
    }

    /// <summary>
    /// Signals a change of leader. Raft holds its lock while this method runs, so waiting tasks must not continue on
    /// the calling thread. They continue on the thread pool instead.
    /// </summary>
    /// <param name="hasLeader">Whether a leader is known.</param>
    public void NotifyLeaderChanged(bool hasLeader = true)
    {
        if (isLeaderKnown && !hasLeader)
        {
            Volatile.Write(ref leaderLostTimestamp, time.GetTimestamp());
        }

        isLeaderKnown = hasLeader;

        // The old source is not disposed, because callers may still link to its token. It has no timer, so nothing
        // leaks.
        var previous = Interlocked.Exchange(ref leaderChangedSource, new CancellationTokenSource());
        _ = previous.CancelAsync();
    }

    /// <summary>
    /// Waits for a leader change, but only for a limited time, because the current leader may become reachable again.
    /// </summary>
    /// <param name="timeout">The longest wait.</param>
    /// <param name="callerClock">Measures the timeout. It differs from this monitor's clock only in tests.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ReplicationException"><see cref="StoppedToken"/> is cancelled.</exception>
    public async Task WaitForChangeAsync(
        TimeSpan timeout, TimeProvider callerClock, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(LeaderChangedToken, cancellationToken);
        await Task.Delay(timeout, callerClock, linked.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (stopSource.IsCancellationRequested)
        {
            throw CreateStoppedException();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stopSource.Dispose();
        leaderChangedSource.Dispose();
    }
}
