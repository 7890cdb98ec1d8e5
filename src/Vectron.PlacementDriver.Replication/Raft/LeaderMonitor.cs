namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Signals leader changes, so that callers can stop waiting for the old leader and retry with the new leader. It also
/// tracks how long there has been no leader, so that callers can fail fast.
/// </summary>
internal sealed class LeaderMonitor(TimeProvider? time = null) : IDisposable
{
    private readonly TimeProvider time = time ?? TimeProvider.System;
    private CancellationTokenSource untilChange = new();

    // When the leader was lost. A node starts without a leader.
    private long lostAt = (time ?? TimeProvider.System).GetTimestamp();
    private volatile bool isLeaderKnown;

    /// <summary>Cancelled at the next change of leader.</summary>
    public CancellationToken UntilChange => Volatile.Read(ref untilChange).Token;

    /// <summary>Whether no leader has been known for longer than the given time.</summary>
    public bool IsLeaderlessFor(TimeSpan longest) => !isLeaderKnown && time.GetElapsedTime(Volatile.Read(ref lostAt)) > longest;

    /// <summary>Signals a change of leader. Called under Raft's lock, so waiting callers continue on other threads.</summary>
    /// <param name="hasLeader">Whether a leader is known.</param>
    public void Signal(bool hasLeader = true)
    {
        if (isLeaderKnown && !hasLeader)
        {
            Volatile.Write(ref lostAt, time.GetTimestamp());
        }

        isLeaderKnown = hasLeader;
        // The old source is not disposed, because callers may still link to its token. It has no timer, so nothing
        // leaks.
        var previous = Interlocked.Exchange(ref untilChange, new CancellationTokenSource());
        _ = previous.CancelAsync();
    }

    /// <inheritdoc/>
    public void Dispose() => untilChange.Dispose();

    /// <summary>
    /// Waits for a leader change, but only for a limited time, because the current leader may become reachable again.
    /// </summary>
    public async Task WaitAsync(TimeSpan most, TimeProvider time, CancellationToken cancellationToken)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(UntilChange, cancellationToken);
        await Task.Delay(most, time, linked.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
