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
