using Grpc.Reflection;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Shedding;
using Vectron.PlacementDriver.Server.Watching;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>Sets up the gRPC services for clients.</summary>
internal static class RpcSetup
{
    private static readonly Google.Protobuf.Reflection.ServiceDescriptor[] ServiceDescriptors =
    [
        Contract.PlacementService.Descriptor,
        Admin.MemberService.Descriptor,
        Admin.ClusterService.Descriptor,
        Admin.WorkerService.Descriptor,
        Admin.CollectionService.Descriptor,
        Admin.OperationsService.Descriptor,
        Admin.WatchService.Descriptor,
        Admin.BackupService.Descriptor,
        Admin.ImportService.Descriptor,
        Admin.DryRunService.Descriptor,
        Grpc.Health.V1.Health.Descriptor,
    ];

    /// <summary>Registers the placement and admin services, and gRPC reflection.</summary>
    public static IServiceCollection AddPlacementRpc(this IServiceCollection services)
    {
        services.AddGrpc().AddServiceOptions<PlacementService>(service =>
        {
            service.MaxReceiveMessageSize = Listeners.MaxMessageBytes;
            service.Interceptors.Add<RpcInterceptor>();
        });
        services.AddGrpc().AddServiceOptions<MemberService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<ClusterService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<WorkerService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<CollectionService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<OperationsService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<DryRunService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<WatchService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<BackupService>(service => service.Interceptors.Add<RpcInterceptor>());
        services.AddGrpc().AddServiceOptions<ImportService>(service =>
        {
            service.MaxReceiveMessageSize = Listeners.MaxMessageBytes;
            service.Interceptors.Add<RpcInterceptor>();
        });
        return services
            .AddSingleton<WatchFeed>()
            .AddSingleton<AdmissionLimiters>()
            .AddSingleton<LoadSheddingMiddleware>()
            .AddSingleton<RpcInterceptor>()
            .AddSingleton<PlacementService>()
            .AddSingleton<WorkerService>()
            .AddSingleton<CollectionService>()
            .AddSingleton<OperationsService>()
            .AddSingleton<ReplicationCalls>()
            .AddSingleton<ForecastRunner>()
            .AddSingleton<StaleReads>()
            .AddHostedService(provider => provider.GetRequiredService<StaleReads>())
            .AddSingleton<NewCollections>()
            .AddSingleton<FirstRoutes>()
            .AddSingleton<AssignmentCache>()
            .AddSingleton<CollectionStatusCache>()
            .AddSingleton<RerankerRoundRobin>()
            .AddSingleton<OperatorNotices>()
            .AddSingleton<RaftAddressIndex>()
            .AddSingleton<WorkerAddressChecker>()
            // Register reflection manually, because AddGrpcReflection would also list the services of other listeners.
            .AddSingleton(new ReflectionServiceImpl(ServiceDescriptors))
            .AddSingleton(new ReflectionV1ServiceImpl(ServiceDescriptors));
    }

    /// <summary>Maps the placement and admin services, health checks and gRPC reflection.</summary>
    public static void MapPlacementRpc(this IEndpointRouteBuilder endpoints)
    {
        endpoints.MapGrpcService<PlacementService>();
        endpoints.MapGrpcService<MemberService>();
        endpoints.MapGrpcService<ClusterService>();
        endpoints.MapGrpcService<WorkerService>();
        endpoints.MapGrpcService<CollectionService>();
        endpoints.MapGrpcService<OperationsService>();
        endpoints.MapGrpcService<WatchService>();
        endpoints.MapGrpcService<BackupService>();
        endpoints.MapGrpcService<ImportService>();
        endpoints.MapGrpcService<DryRunService>();

        // Create these now, so that they record changes before the first call.
        _ = endpoints.ServiceProvider.GetRequiredService<WatchFeed>();
        _ = endpoints.ServiceProvider.GetRequiredService<FirstRoutes>();
        endpoints.MapGrpcHealthChecksService();
        endpoints.MapGrpcService<ReflectionServiceImpl>();
        endpoints.MapGrpcService<ReflectionV1ServiceImpl>();
    }
}
