using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Vectron.PlacementDriver.Server.Defences.Connections;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Configures the listeners: their addresses, protocols and limits.</summary>
internal static class Listeners
{
    /// <summary>The largest message from a client, in bytes.</summary>
    public const int MaxMessageBytes = 4 * 1024 * 1024;

    private const int MaxUnreadBytes = 64 * 1024;
    private const int MaxHeaders = 64;
    private const int MaxHeaderBytes = 16 * 1024;
    private const int MaxHeaderFieldBytes = 16 * 1024;

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Configures the server for the listeners of <paramref name="options"/>.</summary>
    /// <param name="kestrel">The server.</param>
    /// <param name="options">Addresses and limits.</param>
    /// <param name="httpAddress">The address of the HTTP listener; null for none.</param>
    /// <param name="configureTls">Enables TLS on a listener; null for plain text.</param>
    /// <param name="refusalLog">Logs clients that start a TLS handshake on a plain-text listener.</param>
    /// <param name="limiter">Closes connections that exceed the connection limit.</param>
    /// <param name="guard">Slows down clients that misbehave.</param>
    public static void ConfigureServer(
        KestrelServerOptions kestrel,
        PlacementDriverOptions options,
        HostPort? httpAddress,
        Action<ListenerKind, ListenOptions>? configureTls,
        RefusalLog refusalLog,
        ConnectionLimiter limiter,
        ConnectionGuard guard)
    {
        var totalLimit = ConnectionLimiter.ComputeTotalLimit(options.MaxConnections, FileLimit.Read());
        kestrel.AddServerHeader = false;
        kestrel.AllowResponseHeaderCompression = true;

        // A proxy that terminates TLS forwards the client's ":scheme https".
        kestrel.AllowAlternateSchemes = true;
        kestrel.RequestHeaderEncodingSelector = AuthorityEncoding.SelectForHeader;
        SetLimits(kestrel.Limits, options);
        Listen(kestrel, options.GrpcListen, listener => ConfigureListener(listener, ListenerKind.Clients));
        Listen(kestrel, options.RaftListen, listener => ConfigureListener(listener, ListenerKind.Peers));
        if (httpAddress is { } http)
        {
            Listen(kestrel, http, listener => ConfigureListener(listener, ListenerKind.Http));
        }

        void ConfigureListener(ListenOptions listener, ListenerKind kind)
        {
            // Without TLS, HTTP/2 cannot be negotiated, so browsers and probes use HTTP/1.1.
            listener.Protocols = kind == ListenerKind.Http ? HttpProtocols.Http1 : HttpProtocols.Http2;

            // Each connection passes through the following steps, in this order.
            AddConnectionFeatures(listener, kind, kestrel.ApplicationServices);
            listener.Use(next => connection => limiter.ServeAsync(connection, kind, totalLimit, next));
            if (configureTls is null)
            {
                LogUnexpectedTlsHandshakes(listener, kind, refusalLog);
            }
            else
            {
                configureTls(kind, listener);
            }

            if (kind == ListenerKind.Clients)
            {
                listener.Use(next => connection => guard.ServeAsync(connection, next));
                var closedConnections = kestrel.ApplicationServices.GetRequiredService<ClosedConnectionMonitor>();
                listener.Use(next => connection => closedConnections.ServeAsync(connection, next));
                kestrel.ApplicationServices.GetRequiredService<ClientPort>().AddListener(listener);
            }
        }
    }

    /// <summary>
    /// Configures the sockets. If binding fails, the error names the command-line flag for that address.
    /// </summary>
    public static void ConfigureSockets(
        SocketTransportOptions transport, PlacementDriverOptions options, HttpPort httpPort, ClientPort clientPort)
    {
        // By default, even a connection that is about to be refused fills a buffer of 1 MB.
        transport.MaxReadBufferSize = MaxUnreadBytes;
        transport.CreateBoundListenSocket = endpoint =>
        {
            try
            {
                // The sockets of all listeners are opened here, but only an HTTP socket can have been reserved.
                var socket = httpPort.TakeReservedOrOpenSocket(endpoint);
                clientPort.AddSocket(socket);
                return socket;
            }
            catch (SocketException exception) when (IsFatalBindError(endpoint, exception.SocketErrorCode))
            {
                throw new AddressUnavailableException(
                    $"cannot listen on {endpoint} ({GetAddressFlag(endpoint, options)}): {exception.Message}", exception);
            }
        };
    }

    /// <summary>
    /// Removes the body size limit for calls between nodes: the peer service alone decides how large a message may be.
    /// </summary>
    public static Task RemoveBodySizeLimit(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = null;
        }

        return next(context);
    }

    /// <summary>Whether a failure to listen must end the start, and not be left to Kestrel's fallback.</summary>
    internal static bool IsFatalBindError(EndPoint endpoint, SocketError error)
    {
        if (error is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            return true;
        }

        // For localhost and for wildcards, Kestrel tries IPv6 too. If the machine lacks it, Kestrel uses IPv4 alone.
        var hasFallback = endpoint is IPEndPoint { Address: var ip }
            && (IPAddress.IsLoopback(ip) || ip.Equals(IPAddress.IPv6Any));
        return !hasFallback;
    }

    private static void SetLimits(KestrelServerLimits limits, PlacementDriverOptions options)
    {
        limits.MaxRequestBufferSize = MaxUnreadBytes;
        limits.MaxRequestBodySize = MaxMessageBytes + MaxHeaderBytes;
        limits.MaxRequestHeaderCount = MaxHeaders;
        limits.MaxRequestHeadersTotalSize = MaxHeaderBytes;
        limits.RequestHeadersTimeout = HeadersTimeout;
        limits.Http2.MaxStreamsPerConnection = options.MaxStreams;
        limits.Http2.MaxRequestHeaderFieldSize = MaxHeaderFieldBytes;
        limits.Http2.KeepAlivePingDelay = PingInterval;
        limits.Http2.KeepAlivePingTimeout = PingTimeout;
    }

    private static void Listen(KestrelServerOptions kestrel, HostPort address, Action<ListenOptions> configure)
    {
        if (address.IsWildcard)
        {
            kestrel.ListenAnyIP(address.Port, configure);
        }
        else if (address.Host == "localhost")
        {
            kestrel.ListenLocalhost(address.Port, configure);
        }
        else
        {
            foreach (var ip in Resolve(address))
            {
                kestrel.Listen(ip, address.Port, configure);
            }
        }
    }

    // Only listen addresses are resolved. Advertised addresses keep their host names.
    private static IPAddress[] Resolve(HostPort address)
    {
        if (IPAddress.TryParse(address.Host, out var ip))
        {
            return [ip];
        }

        try
        {
            // A kernel without IPv6 cannot listen on a name's IPv6 addresses. If it has no others, binding says so.
            var all = Dns.GetHostAddresses(address.Host);
            var ipv4 = Array.FindAll(all, each => each.AddressFamily == AddressFamily.InterNetwork);
            return Socket.OSSupportsIPv6 || ipv4.Length == 0 ? all : ipv4;
        }
        catch (SocketException exception)
        {
            throw new AddressUnavailableException($"cannot listen on {address}: {exception.Message}", exception);
        }
    }

    private static void AddConnectionFeatures(ListenOptions listener, ListenerKind kind, IServiceProvider rootProvider)
    {
        // No service is scoped, so requests use the root provider instead of creating and disposing a scope each.
        var services = new ServiceProvidersFeature { RequestServices = rootProvider };
        listener.Use(next => connection =>
        {
            connection.Features.Set<IServiceProvidersFeature>(services);
            connection.Features.Set(new ListenerFeature(kind));
            connection.Features.Set(new ClientConnection(connection));
            return next(connection);
        });
    }

    private static void LogUnexpectedTlsHandshakes(ListenOptions listener, ListenerKind kind, RefusalLog refusalLog) =>
        listener.Use(next => connection =>
        {
            connection.Transport = new PlainTextPipe(
                connection.Transport, onTlsHandshake: () => refusalLog.Handshake(connection.RemoteEndPoint, kind));
            return next(connection);
        });

    private static string GetAddressFlag(EndPoint endpoint, PlacementDriverOptions options)
    {
        var port = (endpoint as IPEndPoint)?.Port;
        if (port == options.GrpcListen.Port)
        {
            return "-" + NodeSettings.GrpcAddr.Flag;
        }

        if (port == options.RaftListen.Port)
        {
            return "-" + NodeSettings.RaftAddr.Flag;
        }

        return "-" + NodeSettings.HttpAddr.Flag;
    }
}
