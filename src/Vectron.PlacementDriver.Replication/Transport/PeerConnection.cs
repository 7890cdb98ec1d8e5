using System.Net;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Opens connections to peers.</summary>
internal static class PeerConnection
{
    private static readonly TimeSpan MinReconnectInterval = TimeSpan.FromSeconds(1);

    // A peer proves its identity in every call, so its last known addresses never become too old to try.
    private static readonly NameResolver Resolver = new(maxAge: TimeSpan.MaxValue);

    /// <summary>Creates a gRPC channel with the settings for peers.</summary>
    /// <remarks>Without <paramref name="configureTls"/>, the channel uses plain text.</remarks>
    public static GrpcChannel Open(
        ulong nodeId, PeerAddress address, RaftTimings timings, Action<SocketsHttpHandler, ulong>? configureTls,
        Func<DnsEndPoint, CancellationToken, ValueTask<Stream>>? dial = null, ConnectionProgress? progress = null)
    {
        progress ??= new ConnectionProgress();
        var url = configureTls is null ? $"http://{address}" : $"https://{address}";

        // Stale DNS may lead to an unrelated server, which can answer with any error status. So after every error, the
        // handler opens a new connection, and switches to it if the probe finds the expected node there.
        var handler = new ReconnectingHandler(
            createHandler: () => CreateHandler(nodeId, timings, configureTls, dial, progress),
            isSuspicious: status => status != StatusCode.OK,
            probe: (client, cancellationToken) => ReachesNodeAsync(client, url, nodeId, cancellationToken),
            MinReconnectInterval,
            TimeProvider.System);
        return GrpcChannel.ForAddress(url, new GrpcChannelOptions
        {
            MaxReceiveMessageSize = null,
            MaxSendMessageSize = null,
            MaxRetryAttempts = 1,
            DisposeHttpClient = true,
            HttpHandler = handler,
        });
    }

    // Checks whether a connection leads to the expected node. It uses Hello, because nodes of every release answer that
    // call, even while they are starting.
    private static async Task<bool> ReachesNodeAsync(HttpClient client, string url, ulong nodeId, CancellationToken cancellationToken)
    {
        using var channel = GrpcChannel.ForAddress(url, new GrpcChannelOptions { HttpClient = client });
        var peer = new PeerService.PeerServiceClient(channel);
        var response = await peer.HelloAsync(new HelloRequest(), cancellationToken: cancellationToken);
        return response.Receiver?.NodeId == nodeId;
    }

    private static SocketsHttpHandler CreateHandler(
        ulong nodeId, RaftTimings timings, Action<SocketsHttpHandler, ulong>? configureTls,
        Func<DnsEndPoint, CancellationToken, ValueTask<Stream>>? dial, ConnectionProgress progress)
    {
        // DialWithTimeoutAsync limits the dial. The handler's timeout covers both the dial and a TLS handshake.
        var dialTimeout = timings.ConnectTimeout;
        var handshakeTimeout = timings.ConnectTimeout;
        var usesTls = configureTls is not null;
        var handlerTimeout = usesTls ? dialTimeout + handshakeTimeout : Timeout.InfiniteTimeSpan;
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (context, cancellationToken) => DialWithTimeoutAsync(
                dial ?? ((peer, token) => Dialer.DialAsync(peer, Resolver, progress, token)),
                context.DnsEndPoint, dialTimeout, progress, cancellationToken),
            PlaintextStreamFilter = progress.RecordConnectionAsync,
            ConnectTimeout = handlerTimeout,
            EnableMultipleHttp2Connections = false,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = timings.KeepAlivePingInterval,
            KeepAlivePingTimeout = timings.KeepAlivePingInterval,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
            UseProxy = false,
        };
        configureTls?.Invoke(handler, nodeId);
        return handler;
    }

    private static async ValueTask<Stream> DialWithTimeoutAsync(
        Func<DnsEndPoint, CancellationToken, ValueTask<Stream>> dial, DnsEndPoint peer, TimeSpan connectTimeout,
        ConnectionProgress progress, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(connectTimeout);
        try
        {
            return await dial(peer, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Report a socket error. HttpClient's own timeout would report a cancelled call, and the caller could not
            // tell that the call never reached the peer.
            throw progress.DescribeTimeout();
        }
    }
}
