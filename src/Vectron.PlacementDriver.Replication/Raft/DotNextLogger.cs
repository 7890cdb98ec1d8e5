using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Wraps DotNext's logger so that messages about elections and failed calls are logged at debug level. Otherwise they
/// would fill a hundred lines a minute while the cluster has no majority. We write our own message, just once, when the
/// leader changes or a member becomes unreachable.
/// </summary>
internal sealed class DotNextLogger(ILogger inner) : ILogger
{
    // DotNext's event ids for role changes, an unavailable member, a failed append, and a member that needs a snapshot
    // or is slow.
    private static readonly int[] NoisyEventIds = [74002, 74003, 74004, 74005, 74010, 74015, 74018, 74044];

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    /// <inheritdoc/>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var level = NoisyEventIds.Contains(eventId.Id) ? LogLevel.Debug : logLevel;
        if (inner.IsEnabled(level))
        {
            inner.Log(level, eventId, state, exception, formatter);
        }
    }
}
