using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Closes a connection when the client's certificate expires. The client is asked to reconnect a minute before the
/// expiry, so that no call is refused if the client has renewed its certificate. Streams that are still open a minute
/// after the expiry, such as watches, are aborted.
/// </summary>
internal sealed class ConnectionExpiryMonitor(TimeProvider time)
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    // Stays safely below 49 days, which is the longest that a timer can wait.
    private static readonly TimeSpan MaxTimerDelay = TimeSpan.FromDays(30);

    /// <summary>Whether a certificate expires so soon that its client may have been asked to reconnect.</summary>
    public bool IsExpiring(DateTimeOffset notAfter) => notAfter - time.GetUtcNow() <= Margin;

    /// <summary>Monitors a connection until it closes.</summary>
    /// <param name="connection">The connection, after its handshake.</param>
    /// <param name="notAfter">When the client's certificate expires.</param>
    public async Task MonitorAsync(ConnectionContext connection, DateTimeOffset notAfter)
    {
        try
        {
            // If a client connects with a certificate that is about to expire, it has evidently not renewed it yet. So
            // do not ask that client to reconnect early.
            var timeLeft = notAfter - time.GetUtcNow();
            var hasTimeToRenew = timeLeft > 2 * Margin;
            var reconnectTime = hasTimeToRenew ? notAfter - Margin : notAfter;
            await WaitUntilAsync(reconnectTime, connection.ConnectionClosed);
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
            await WaitUntilAsync(notAfter + Margin, connection.ConnectionClosed);
            connection.Abort(new ConnectionAbortedException("the client's certificate has expired"));
        }
        catch (OperationCanceledException)
        {
            // The connection has already ended.
        }
    }

    private async Task WaitUntilAsync(DateTimeOffset deadline, CancellationToken cancellationToken)
    {
        var remaining = deadline - time.GetUtcNow();
        while (remaining > TimeSpan.Zero)
        {
            // Round up, because timers count whole milliseconds. A delay of less than a millisecond would end at once.
            var remainingMs = Math.Ceiling(remaining.TotalMilliseconds);
            var delayMs = Math.Min(remainingMs, MaxTimerDelay.TotalMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time, cancellationToken);
            remaining = deadline - time.GetUtcNow();
        }
    }
}
