using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// The last step of a graceful stop: aborts each connection on which the node has sent nothing for a second. Kestrel
/// would wait until the shutdown timeout for a call whose client neither sends nor reads, such as an open reflection
/// stream. A client that still reads a long answer, such as a backup, may finish.
/// </summary>
/// <remarks>Only the client listener counts sent bytes. The others' connections get one second in all.</remarks>
internal sealed class IdleConnectionCloser(TimeProvider time) : LifecycleService, IDisposable
{
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    // The open connections. The value is null until a stop first looks at the connection.
    private readonly ConcurrentDictionary<ConnectionContext, Progress?> connections = new();
    private ITimer? timer;

    /// <summary>Serves a connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        connections[connection] = null;
        try
        {
            await next(connection);
        }
        finally
        {
            connections.TryRemove(connection, out _);
        }
    }

    /// <inheritdoc/>
    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        timer ??= time.CreateTimer(_ => AbortIdleConnections(), state: null, TimeSpan.Zero, CheckInterval);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose() => timer?.Dispose();

    private void AbortIdleConnections()
    {
        foreach (var (connection, progress) in connections)
        {
            var sentBytes = connection.Features.Get<FrameBudget>()?.SentByteCount ?? 0;
            if (progress is null || progress.SentBytes != sentBytes)
            {
                connections.TryUpdate(connection, new Progress(sentBytes, time.GetTimestamp()), progress);
            }
            else if (time.GetElapsedTime(progress.Timestamp) >= MaxIdleTime)
            {
                connection.Abort(new ConnectionAbortedException("the node is stopping, and the connection is idle"));
            }
        }
    }

    private sealed record Progress(long SentBytes, long Timestamp);
}
