using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Closes the clients' listener ahead of the others. Kestrel can only close all listeners together, and a stopping node
/// needs the Raft listener to the end.
/// </summary>
internal sealed class ClientPort(PlacementDriverOptions options) : IDisposable
{
    private readonly List<ListenOptions> clientListeners = [];
    private readonly List<(Socket Socket, IPEndPoint Address)> allSockets = [];
    private readonly CancellationTokenSource closing = new();

    /// <summary>Registers a listener for clients. A host name can have several.</summary>
    public void AddListener(ListenOptions listener)
    {
        clientListeners.Add(listener);
        listener.Use(next => connection => ServeAsync(connection, next));
    }

    /// <summary>Registers the bound socket of any listener. Kestrel does not say whose socket it opens.</summary>
    public void AddSocket(Socket socket) => allSockets.Add((socket, (IPEndPoint)socket.LocalEndPoint!));

    /// <summary>Refuses new connections, and then sends GOAWAY on the open ones. Calls in flight go on.</summary>
    public void Close()
    {
        foreach (var (socket, _) in allSockets.Where(entry => IsForClients(entry.Address)))
        {
            // This is also how Kestrel ends a listener.
            socket.Dispose();
        }

        closing.Cancel();
    }

    /// <inheritdoc/>
    public void Dispose() => closing.Dispose();

    private bool IsForClients(IPEndPoint address)
    {
        // The listener of localhost has two sockets, but names only the one for IPv4.
        if (options.GrpcListen.Host == "localhost")
        {
            return address.Port == options.GrpcListen.Port;
        }

        return clientListeners.Exists(listener => address.Equals(listener.IPEndPoint));
    }

    private async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        await using var registration = closing.Token.Register(() => lifetime?.RequestClose());
        await next(connection);
    }
}
