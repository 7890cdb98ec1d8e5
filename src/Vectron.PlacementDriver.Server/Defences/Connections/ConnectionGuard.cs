using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>
/// Protects the node from connections that cause load without making calls. Each connection has a
/// <see cref="FrameBudget"/> of HTTP/2 control frames, which grows with time and with answered calls. A connection that
/// exceeds its budget is paused. One that exceeds it by far (a flood) is closed.
/// </summary>
/// <remarks>
/// The client's address is penalized too: <see cref="AddressStrikes"/> delays its new connections. A connection that
/// merely ends without a call earns no strike, because a proxy passes on hundreds of such connections during an outage.
/// The guard also sees which side closes a connection. If this node does, the guard keeps the connection's worker from
/// becoming suspect.
/// </remarks>
internal sealed class ConnectionGuard(RefusalLog refusalLog, TimeProvider time)
{
    private const double StrikesPerFlood = 20;

    // The pauses of a flood add up to this time.
    private static readonly TimeSpan PausePerFlood = TimeSpan.FromSeconds(1);

    private readonly AddressStrikes strikes = new(refusalLog, time);

    /// <summary>Serves a connection, after a delay if earlier connections from the same address misbehaved.</summary>
    /// <param name="connection">A connection that carries HTTP/2 in plain text; any TLS layer has already decrypted it.</param>
    /// <param name="next">The rest of the connection pipeline.</param>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var clientAddress = AddressStrikes.GetClientAddress(connection.RemoteEndPoint);
        var isAdmitted = await strikes.AdmitAfterDelayAsync(connection, clientAddress);
        if (!isAdmitted)
        {
            return;
        }

        var identity = connection.Features.Get<TlsHandshakeResult>()?.AuthenticationResult.Identity;
        var budget = new FrameBudget(time, isGateway: identity?.Role == Role.Gateway);
        connection.Features.Set(budget);
        var input = new Http2FrameLimiter(
            connection.Transport.Input,
            budget,
            time,
            pause => PauseOrAbortAsync(connection, clientAddress, budget, pause));
        var output = new CountingPipeWriter(connection.Transport.Output, budget);
        connection.Transport = new MeteredPipe(input, output);

        var closeRequested = GetCloseRequestedToken(connection);
        await using var registration = closeRequested.Register(() => OnCloseRequested(connection, input));
        await next(connection);
    }

    // Kestrel cancels this token when either side asks to close the connection.
    private static CancellationToken GetCloseRequestedToken(ConnectionContext connection)
    {
        var lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        return lifetime?.ConnectionClosedRequested ?? CancellationToken.None;
    }

    private static void OnCloseRequested(ConnectionContext connection, Http2FrameLimiter input)
    {
        // A client asks to close its connection with a GOAWAY frame.
        var isRequestedByNode = !input.HasReceivedGoAway;
        if (isRequestedByNode)
        {
            KeepWorkerFromSuspicion(connection);
        }
    }

    // A closed connection normally makes its worker suspect. That would be wrong if this node closes the connection.
    private static void KeepWorkerFromSuspicion(ConnectionContext connection) =>
        connection.Features.Get<HeartbeatConnection>()?.Disregard();

    private async Task PauseOrAbortAsync(
        ConnectionContext connection, IPAddress clientAddress, FrameBudget budget, TimeSpan pause)
    {
        if (budget.IsFlooded)
        {
            strikes.Add(clientAddress, StrikesPerFlood);
            refusalLog.Flood(connection.RemoteEndPoint);
            KeepWorkerFromSuspicion(connection);
            var reason = new ConnectionAbortedException("the connection sends a flood of HTTP/2 frames that belong to no call");
            connection.Abort(reason);

            // Fail the read too. Otherwise the server would still start every call in the frames that were just read.
            throw reason;
        }

        // Each connection has a fresh budget, so a client could avoid the limit by reconnecting. Therefore even a pause
        // earns strikes if no call was answered on the connection.
        if (budget.AnsweredCallCount == 0)
        {
            var fractionOfFlood = pause / PausePerFlood;
            strikes.Add(clientAddress, StrikesPerFlood * fractionOfFlood);
        }

        await Task.Delay(pause, time, connection.ConnectionClosed)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed record MeteredPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
