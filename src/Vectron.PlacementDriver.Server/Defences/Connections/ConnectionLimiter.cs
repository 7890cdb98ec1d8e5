using System.Net;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Closes a new connection at once if too many are already open. All listeners share one limit, because they share the
/// process's file descriptors, and the Raft log needs free descriptors for every flush. Clients get a lower limit, so
/// that the other nodes and health checks still get through.
/// </summary>
internal sealed class ConnectionLimiter(RefusalLog refusalLog, LimitRefusalTracker refusals)
{
    // An idle node has about 200 files open. A busy node opens more for its log, snapshots and calls to peers.
    private const int ReservedFiles = 256;
    private const int MinConnections = 16;
    private const int MaxReservedConnections = 64;

    private int openCount;

    /// <summary>The maximum number of connections that the process may accept.</summary>
    /// <param name="configuredLimit">The limit that the operator set.</param>
    /// <param name="maxOpenFiles">How many files the process may have open; null for no limit.</param>
    public static int ComputeTotalLimit(int configuredLimit, long? maxOpenFiles)
    {
        if (maxOpenFiles is not { } fileLimit)
        {
            return configuredLimit;
        }

        var filesForOtherUses = Math.Max(ReservedFiles, fileLimit / 10);
        var filesForConnections = Math.Max(MinConnections, fileLimit - filesForOtherUses);
        return (int)Math.Min(configuredLimit, filesForConnections);
    }

    /// <summary>Serves a connection, or closes it.</summary>
    /// <param name="connection">A connection that was just accepted.</param>
    /// <param name="kind">The listener that accepted the connection.</param>
    /// <param name="totalLimit">The limit for all listeners together.</param>
    /// <param name="next">The rest of the connection pipeline.</param>
    public async Task ServeAsync(ConnectionContext connection, ListenerKind kind, int totalLimit, ConnectionDelegate next)
    {
        var limit = GetListenerLimit(kind, totalLimit);
        try
        {
            var countWithThisConnection = Interlocked.Increment(ref openCount);
            if (countWithThisConnection <= limit)
            {
                await next(connection);
                return;
            }

            // Only report the refusal. Kestrel closes any connection that is not passed to the next handler.
            refusalLog.TooMany(limit);
            refusals.Record(NodeLimit.Connections, caller: null, (connection.RemoteEndPoint as IPEndPoint)?.Address);
        }
        finally
        {
            Interlocked.Decrement(ref openCount);
        }
    }

    private static int GetListenerLimit(ListenerKind kind, int totalLimit)
    {
        var reservedForPeers = Math.Min(MaxReservedConnections, totalLimit / 10);
        var reservedForHttp = reservedForPeers;
        return kind switch
        {
            ListenerKind.Clients => totalLimit - reservedForPeers - reservedForHttp,
            ListenerKind.Http => totalLimit - reservedForPeers,
            _ => totalLimit,
        };
    }
}
