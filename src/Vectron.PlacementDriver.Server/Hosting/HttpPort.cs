using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Decides whether the node serves HTTP. If several nodes on one machine try to use the default port, the first node
/// gets it and the others run without HTTP. So this class reserves the default port: it opens the sockets early and
/// later hands them to Kestrel, so that no other process can take the port in between.
/// </summary>
internal sealed partial class HttpPort : IDisposable
{
    private readonly Dictionary<EndPoint, Socket> reservedSockets = [];

    public HttpPort(PlacementDriverOptions options, ILogger<HttpPort> logger) =>
        Address = ChooseAndReserveAddress(options, logger);

    /// <summary>The address to serve HTTP on; null for none.</summary>
    public HostPort? Address { get; }

    /// <summary>Opens a listening socket, or returns the reserved socket. The caller must dispose the socket.</summary>
    /// <exception cref="SocketException">The address cannot be used.</exception>
    public Socket TakeReservedOrOpenSocket(EndPoint endpoint)
    {
        if (reservedSockets.Remove(endpoint, out var reservedSocket))
        {
            return reservedSocket;
        }

        return Listen(endpoint);
    }

    /// <inheritdoc/>
    public void Dispose() => ReleaseReservedSockets();

    private HostPort? ChooseAndReserveAddress(PlacementDriverOptions options, ILogger logger)
    {
        if (options.HttpListen is not { } address)
        {
            return null;
        }

        var isDefaultAddress = options.HttpIsOptional;
        if (!isDefaultAddress)
        {
            // A configured address needs no reservation. If it is taken, the node fails to start.
            return address;
        }

        var isReserved = TryReserveDefaultAddress(address, options);
        if (isReserved)
        {
            return address;
        }

        Log.Taken(logger, address);
        ReleaseReservedSockets();
        return null;
    }

    private bool TryReserveDefaultAddress(HostPort http, PlacementDriverOptions options)
    {
        var isUsedByThisNode = http.Overlaps(options.GrpcListen) || http.Overlaps(options.RaftListen);
        if (isUsedByThisNode)
        {
            return false;
        }

        // The default host is localhost, which has an IPv4 and an IPv6 address.
        foreach (var address in new[] { IPAddress.Loopback, IPAddress.IPv6Loopback })
        {
            var endpoint = new IPEndPoint(address, http.Port);
            try
            {
                reservedSockets[endpoint] = Listen(endpoint);
            }
            catch (SocketException exception) when (exception.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                return false;
            }
            catch (SocketException)
            {
                // The machine lacks this address family. Kestrel then uses the other family.
            }
        }

        return true;
    }

    // On Linux two processes can bind the same port. A conflict is detected only when the socket starts to listen.
    private static Socket Listen(EndPoint endpoint)
    {
        var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        try
        {
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void ReleaseReservedSockets()
    {
        foreach (var socket in reservedSockets.Values)
        {
            socket.Dispose();
        }

        reservedSockets.Clear();
    }

    private static partial class Log
    {
        [LoggerMessage(
            3001,
            LogLevel.Warning,
            "The default HTTP address {Address} is in use, so this node serves no web page, health checks or metrics. Set -http-addr to a free port, or to none")]
        public static partial void Taken(ILogger logger, HostPort address);
    }
}
