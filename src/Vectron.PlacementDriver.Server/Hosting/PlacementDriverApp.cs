using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Rpc;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Shedding;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Assembles the node. Read this class for an overview of the program's parts.</summary>
internal static class PlacementDriverApp
{
    /// <summary>Builds the node, ready to be started.</summary>
    /// <param name="options">The validated settings.</param>
    /// <param name="addReplication">Registers the replication host and its dependencies.</param>
    /// <param name="mapPeers">Maps the services that the other nodes call.</param>
    /// <exception cref="CredentialException">Certificates or tokens cannot be used.</exception>
    public static WebApplication Build(
        PlacementDriverOptions options,
        Action<WebApplicationBuilder> addReplication,
        Action<IEndpointRouteBuilder> mapPeers)
    {
        var credentials = Credentials.Open(options);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Configuration.AddTelemetryVariables();
        builder.Services.AddConsoleLog(options);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => ConfigureListeners(kestrel, options, credentials));
        builder.Services.AddOptions<SocketTransportOptions>().Configure<HttpPort>((transport, port) => Listeners.Configure(transport, options, port));
        builder.Services
            .AddSingleton<HttpPort>()
            .Configure<HostOptions>(host => host.ShutdownTimeout = options.ShutdownTimeout)
            .AddSingleton(options)
            .AddSingleton(TimeProvider.System)
            .AddRouting();
        addReplication(builder);
        builder.Services
            .AddMetrics()
            .AddSecurity(credentials)
            .AddPlacementRpc()
            .AddScheduling()
            .AddNodeHealth()
            .AddTelemetry(options)
            .AddPage()
            .AddSingleton<CallGate>()
            .AddSingleton<ConnectionLimiter>()
            .AddSingleton<ConnectionGuard>()
            .AddHostedService<BackupSchedule>()
            .AddHostedService<StartupAnnouncement>()
            .AddHostedService<CallDrain>()
            .AddHostedService<FailedLoopCheck>(); // Services stop in reverse order, so this check runs first.

        var app = builder.Build();
        MapListeners(app, options, mapPeers);
        return app;
    }

    private static void MapListeners(
        WebApplication app, PlacementDriverOptions options, Action<IEndpointRouteBuilder> mapPeers)
    {
        MapListener(
            ListenerKind.Clients,
            endpoints => endpoints.MapPlacementRpc(),
            HeartbeatConnection.NoteHeartbeatAsync,
            app.Services.GetRequiredService<LoadSheddingMiddleware>().InvokeAsync,
            ConnectionGuard.AddFrameBudgetForCallAsync);
        MapListener(ListenerKind.Peers, mapPeers, Listeners.RemoveBodySizeLimit);
        MapListener(
            ListenerKind.Http,
            endpoints => endpoints.MapNodeHealth().MapNodeMetrics().MapDebugState().MapPage(),
            options is { Tls: null, HttpListen.IsLoopback: true } ? [DnsRebindingGuard.InvokeAsync] : []);

        // Each listener has its own routes: an endpoint that is mapped for one listener cannot be reached through
        // another listener.
        void MapListener(ListenerKind kind, Action<IEndpointRouteBuilder> mapEndpoints, params Func<HttpContext, RequestDelegate, Task>[] middleware) =>
            app.MapWhen(context => context.Features.Get<ListenerFeature>()?.ListenerKind == kind, branch =>
            {
                foreach (var step in middleware)
                {
                    branch.Use(step);
                }

                branch.UseRouting().UseAccessControl().Use(ExactMethodPathMiddleware.InvokeAsync).UseEndpoints(mapEndpoints);
            });
    }

    private static void ConfigureListeners(KestrelServerOptions kestrel, PlacementDriverOptions options, Credentials? credentials)
    {
        var services = kestrel.ApplicationServices;
        Listeners.Configure(
            kestrel,
            options,
            services.GetRequiredService<HttpPort>().Address,
            CreateTlsConfigurator(services, credentials),
            services.GetRequiredService<RefusalLog>(),
            services.GetRequiredService<ConnectionLimiter>(),
            services.GetRequiredService<ConnectionGuard>());
    }

    private static Action<ListenerKind, ListenOptions>? CreateTlsConfigurator(IServiceProvider services, Credentials? credentials) => credentials is null
        ? null
        : (kind, listener) => new TlsListener(
            credentials, kind, services.GetRequiredService<RefusalLog>(), services.GetRequiredService<TimeProvider>()).Configure(listener);
}
