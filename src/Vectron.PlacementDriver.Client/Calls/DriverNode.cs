using System.Net;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>
/// The address and gRPC channel of one driver node. All calls to the node share the channel's connections.
/// </summary>
/// <remarks>
/// While DNS is stale, the node's host name can lead to the wrong server. After an answer that suggests this,
/// <see cref="ReconnectingHandler"/> resolves the name again and reconnects.
/// </remarks>
internal sealed class DriverNode : IDisposable
{
    // During an outage every call is refused. Reconnecting after each one would flood the nodes with TLS handshakes.
    private static readonly TimeSpan MinReconnectInterval = TimeSpan.FromSeconds(5);

    // All clients of a process share their lookups.
    private static readonly NameResolver TlsResolver = new(maxAge: TimeSpan.FromMinutes(1));

    private readonly GrpcChannel channel;

    public DriverNode(string address, PlacementDriverClientOptions options, ConnectionSecurity? security, TimeProvider time)
    {
        Address = address;
        var uri = NodeAddress.ToUri(address, useTls: security is not null);
        Handler = new ReconnectingHandler(
            createHandler: () => CreateHandler(options, security),
            isSuspicious: MayBeFromWrongServer,
            probe: (client, token) => ProbeAsync(client, uri, token),
            MinReconnectInterval,
            time);
        channel = GrpcChannel.ForAddress(uri, new GrpcChannelOptions
        {
            DisposeHttpClient = true,
            // A collection's shards or a worker's assignment list may exceed gRPC's default message size limit.
            MaxReceiveMessageSize = null,
            HttpHandler = Handler,
            Credentials = security?.CreateCredentials(),
        });
        Placement = new PlacementService.PlacementServiceClient(channel);
        Backups = new BackupService.BackupServiceClient(channel);
        Members = new MemberService.MemberServiceClient(channel);
        Watch = new WatchService.WatchServiceClient(channel);
        Cluster = new ClusterService.ClusterServiceClient(channel);
        Pools = new PoolService.PoolServiceClient(channel);
        Workers = new WorkerService.WorkerServiceClient(channel);
        Operations = new OperationsService.OperationsServiceClient(channel);
        Collections = new CollectionService.CollectionServiceClient(channel);
        Imports = new ImportService.ImportServiceClient(channel);
        DryRuns = new DryRunService.DryRunServiceClient(channel);
        Access = new AccessService.AccessServiceClient(channel);
    }

    public string Address { get; }

    public ReconnectingHandler Handler { get; }

    public ConnectionProgress Progress { get; } = new();

    public PlacementService.PlacementServiceClient Placement { get; }

    public ClusterService.ClusterServiceClient Cluster { get; }

    public WorkerService.WorkerServiceClient Workers { get; }

    public PoolService.PoolServiceClient Pools { get; }

    public OperationsService.OperationsServiceClient Operations { get; }

    public CollectionService.CollectionServiceClient Collections { get; }

    public ImportService.ImportServiceClient Imports { get; }

    public DryRunService.DryRunServiceClient DryRuns { get; }

    public AccessService.AccessServiceClient Access { get; }

    public BackupService.BackupServiceClient Backups { get; }

    public MemberService.MemberServiceClient Members { get; }

    public WatchService.WatchServiceClient Watch { get; }

    public void Dispose() => channel.Dispose();

    /// <summary>Without TLS, a node proves no identity, and a remembered address may be another cluster's.</summary>
    public static NameResolver GetResolver(bool usesTls) => usesTls ? TlsResolver : NameResolver.WithoutFallback;

    private static bool MayBeFromWrongServer(StatusCode status) => status switch
    {
        // The name may lead to a node that does not serve.
        StatusCode.Unavailable => true,

        // The name may lead to a follower instead of the leader.
        StatusCode.FailedPrecondition => true,

        // The name may lead to an unrelated server.
        StatusCode.Unimplemented or StatusCode.Unauthenticated or StatusCode.PermissionDenied => true,
        _ => false,
    };

    /// <summary>Tests a connection with a HEAD request. Any answer passes; without one, this method throws.</summary>
    /// <remarks>A node answers this request with 404, without checking or logging the caller.</remarks>
    /// <returns>Always true, which tells <see cref="ReconnectingHandler"/> that the probe has passed.</returns>
    public static async Task<bool> ProbeAsync(HttpClient client, Uri uri, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, uri)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private SocketsHttpHandler CreateHandler(PlacementDriverClientOptions options, ConnectionSecurity? security)
    {
        var resolver = GetResolver(usesTls: security is not null);
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (context, token) => Dialer.DialAsync(context.DnsEndPoint, resolver, Progress, token),
            PlaintextStreamFilter = Progress.RecordConnectionAsync,
            ConnectTimeout = options.ConnectTimeout,
            EnableMultipleHttp2Connections = true,
            KeepAlivePingDelay = options.KeepAlivePingDelay,
            KeepAlivePingTimeout = options.KeepAlivePingTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
            PooledConnectionIdleTimeout = System.Threading.Timeout.InfiniteTimeSpan,

            // HTTP_PROXY is meant for traffic that leaves the network, and such proxies do not carry HTTP/2 without TLS.
            UseProxy = false,
        };
        security?.ConfigureTls(handler);
        return handler;
    }
}
