using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Wraps DotNext's logger so that messages about elections and failed calls are logged at debug level. Otherwise they
/// would fill a hundred lines a minute while the cluster has no majority. We write our own message, just once, when the
/// leader changes or a member becomes unreachable.
/// </summary>
internal sealed class DotNextLogger(ILogger inner) : ILogger
{
    // None of these events carries an exception. One that does is a case that we do not know, and keeps its level.
    private static readonly int[] RoutineEventIds =
    [
        // The change to candidate or leader has started or ended. A failed change has its own, critical event.
        74002, 74003, 74004, 74005,

        // CandidateState counts an unanswered vote request as a refusal. PeerStatus logs why the call failed.
        74010,

        // A follower lacks the entry before an append, so ReplicationProcess goes back. That is how Raft finds the end
        // of a log. SnapshotSender also gives this answer in every round while its transfer runs.
        74015,

        // A member needs a snapshot. ReplicationProcess says so in every round; SnapshotSender logs each transfer.
        74018,

        // A member's queue of rounds is full, so ReplicationProcess counts it as absent in this round. A later round
        // sends the same entries. PeerStatus logs it if the member's append times out.
        74044,
    ];

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var isRoutine = exception is null && RoutineEventIds.Contains(eventId.Id);
        var level = isRoutine ? LogLevel.Debug : logLevel;
        if (inner.IsEnabled(level))
        {
            inner.Log(level, eventId, state, exception, formatter);
        }
    }
}
