using System.Net;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Shared;

/// <summary>Opens TCP connections. The handler of every gRPC channel needs it as its connect callback.</summary>
/// <remarks>
/// Without a callback, the gRPC library manages the connections itself. It then backs off for up to two minutes after
/// failures. It can also hang for good if a connection is accepted and closed at once while another call needs one.
/// A proxy closes connections in this way when its target is down.
/// </remarks>
internal static class Dialer
{
    /// <summary>Connects to the server that a handler asks for.</summary>
    public static ValueTask<Stream> DialAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        DialAsync(context.DnsEndPoint, cancellationToken);

    /// <summary>Connects to a server.</summary>
    public static async ValueTask<Stream> DialAsync(DnsEndPoint server, CancellationToken cancellationToken)
    {
        var addresses = await Dns.GetHostAddressesAsync(server.Host, cancellationToken).ConfigureAwait(false);
        var endpoints = addresses
            .Where(address => Socket.OSSupportsIPv6 || address.AddressFamily == AddressFamily.InterNetwork)
            .Select(address => new IPEndPoint(address, server.Port));
        return await ConnectToAnyAsync(endpoints, ConnectAsync, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Tries a server's addresses in turn, and returns the first connection.</summary>
    /// <remarks>
    /// A socket can do that too, but reports only the last error. An unusable address, such as ::1 without IPv6, would
    /// then hide that the server's port refuses connections.
    /// </remarks>
    /// <exception cref="SocketException">The host's last answer, or the first error if it never answered.</exception>
    public static async ValueTask<Stream> ConnectToAnyAsync(
        IEnumerable<IPEndPoint> endpoints, Func<IPEndPoint, CancellationToken, ValueTask<Stream>> connect,
        CancellationToken cancellationToken)
    {
        SocketException? failure = null;
        foreach (var endpoint in endpoints)
        {
            try
            {
                return await connect(endpoint, cancellationToken).ConfigureAwait(false);
            }
            catch (SocketException e)
            {
                var hasHostAnswered = e.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset;
                if (failure is null || hasHostAnswered)
                {
                    failure = e;
                }
            }
        }

        throw failure ?? new SocketException((int)SocketError.NoData);
    }

    private static async ValueTask<Stream> ConnectAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
