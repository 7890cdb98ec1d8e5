using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Testing;

/// <summary>
/// Runs the real server in this process, on system-assigned ports, with the given replication host. The server
/// advertises <see cref="AdvertisedGrpcAddress"/>, which is not a real address.
/// </summary>
public sealed class RunningServer : IAsyncDisposable
{
    /// <summary>The address that GetLeader returns.</summary>
    public const string AdvertisedGrpcAddress = "node-1.test:6001";

    private readonly WebApplication app;

    private RunningServer(WebApplication app)
    {
        this.app = app;
        var addresses = app.Urls.Select(url => new Uri(url)).ToArray();
        (Grpc, Raft, Http) = (addresses[0], addresses[1], addresses[2]);
        Channel = GrpcChannel.ForAddress(Grpc);
        Services = app.Services;
        Placement = new PlacementService.PlacementServiceClient(Channel);
    }

    /// <summary>The address of the client listener.</summary>
    public Uri Grpc { get; }

    /// <summary>The address of the listener for other nodes.</summary>
    public Uri Raft { get; }

    /// <summary>The address of the health and metrics listener.</summary>
    public Uri Http { get; }

    /// <summary>The server's service provider.</summary>
    public IServiceProvider Services { get; }

    /// <summary>A channel to the client listener. It works only if the server does not use TLS.</summary>
    public GrpcChannel Channel { get; }

    /// <summary>A client for this server. It works only if the server does not use TLS.</summary>
    public PlacementService.PlacementServiceClient Placement { get; }

    /// <summary>Starts a server.</summary>
    /// <param name="replication">The replication host that holds the server's state.</param>
    /// <param name="time">The server's clock.</param>
    /// <param name="mapPeerEndpoints">Maps the endpoints for other nodes. There are none by default.</param>
    public static Task<RunningServer> StartAsync(
        IReplicationHost replication, TimeProvider time, Action<IEndpointRouteBuilder>? mapPeerEndpoints = null) =>
        StartAsync(replication, time, mapPeerEndpoints, options => options);

    /// <summary>
    /// Starts a server with custom options. <paramref name="configureServices"/> can override its services.
    /// </summary>
    internal static async Task<RunningServer> StartAsync(
        IReplicationHost replication,
        TimeProvider time,
        Action<IEndpointRouteBuilder>? mapPeerEndpoints,
        Func<PlacementDriverOptions, PlacementDriverOptions> configureOptions,
        Action<IServiceCollection>? configureServices = null)
    {
        var anyPort = new HostPort("127.0.0.1", 0);
        var options = new PlacementDriverOptions
        {
            GrpcListen = anyPort,
            RaftListen = anyPort,
            HttpListen = anyPort,
            GrpcAdvertised = new HostPort("node-1.test", 6001),
            RaftAdvertised = new HostPort("node-1.test", 7001),
            NodeId = replication.Status.NodeId,
            ClusterId = 1,
            InitialMembers = [new Member(replication.Status.NodeId, new HostPort("node-1.test", 7001))],
            DataDirectory = "unused",
            LogThreshold = LogThreshold.Error,
            // Most tests ask for routes before their workers have sent another heartbeat.
            FirstRoutesWait = TimeSpan.Zero,
            Seed = ClusterSettings.Default,
            FirstShardId = 1,
        };
        options = configureOptions(options);
        if (replication is InMemoryReplicationHost { Current.Identity: null } newCluster)
        {
            // A real host founds its cluster before it serves.
            var identity = new ClusterIdentity(options.ClusterId, Uid: Guid.NewGuid().ToString("N"));
            newCluster.Apply(new InitializeCluster(identity, options.Seed));
        }

        var app = PlacementDriverApp.Build(
            options,
            builder =>
            {
                builder.Services
                    .AddSingleton(replication)
                    .AddSingleton(time)
                    .AddSingleton(new NodeIncarnation(new string('a', 32)))
                    .AddSingleton<IHostLifetime, NoOpHostLifetime>();
                configureServices?.Invoke(builder.Services);
            },
            mapPeerEndpoints ?? (_ => { }));
        if (replication is InMemoryReplicationHost host && app.Services.GetService<CallerTracker>() is { } callers)
        {
            host.CallerSources.Add(callers.List);
        }

        await app.StartAsync().ConfigureAwait(false);
        return new RunningServer(app);
    }

    /// <summary>Stops the server gracefully, as a signal would.</summary>
    public Task StopAsync() => app.StopAsync();

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        await app.DisposeAsync().ConfigureAwait(false);
    }
}
