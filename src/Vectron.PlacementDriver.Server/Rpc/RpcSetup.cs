using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Grpc.Reflection;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Watching;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>Sets up the gRPC services for clients.</summary>
internal static class RpcSetup
{
    // Not a field, because descriptors take time and memory to build, and most nodes are never asked for them.
    private static Google.Protobuf.Reflection.ServiceDescriptor[] ServiceDescriptors =>
    [
        Contract.PlacementService.Descriptor,
        Admin.MemberService.Descriptor,
        Admin.ClusterService.Descriptor,
        Admin.WorkerService.Descriptor,
        Admin.PoolService.Descriptor,
        Admin.CollectionService.Descriptor,
        Admin.OperationsService.Descriptor,
        Admin.WatchService.Descriptor,
        Admin.BackupService.Descriptor,
        Admin.ImportService.Descriptor,
        Admin.DryRunService.Descriptor,
        Admin.AccessService.Descriptor,
        Grpc.Health.V1.Health.Descriptor,
    ];

    /// <summary>Registers the placement and admin services, and gRPC reflection.</summary>
    public static IServiceCollection AddPlacementRpc(this IServiceCollection services)
    {
        // The library parses health checks and reflection requests itself, so they must be too short to need a scan.
        services.AddGrpc(grpc => grpc.MaxReceiveMessageSize = RequestScanner.BaseLimit)
            .AddServiceOptions<InterceptingBinder>(service => service.MaxReceiveMessageSize = Listeners.MaxMessageBytes)
            .AddServiceOptions<ReflectionServiceImpl>(service => service.Interceptors.Add<ReflectionInterceptor>())
            .AddServiceOptions<ReflectionV1ServiceImpl>(service => service.Interceptors.Add<ReflectionInterceptor>());
        return services
            .AddSingleton<WatchFeed>()
            .AddSingleton<AdmissionLimiters>()
            .AddSingleton<LoadSheddingMiddleware>()
            .AddSingleton<HeavyCallers>()
            .AddSingleton<StalledReaders>()
            .AddSingleton<LargeReadMiddleware>()
            .AddSingleton<RpcInterceptor>()
            .AddSingleton<PlacementService>()
            .AddSingleton<WorkerService>()
            .AddSingleton<PoolService>()
            .AddSingleton<CollectionService>()
            .AddSingleton<ShardIdGuard>()
            .AddSingleton<CollectionCreator>()
            .AddSingleton<OperationsService>()
            .AddSingleton<MemberService>()
            .AddSingleton<ClusterService>()
            .AddSingleton<WatchService>()
            .AddSingleton<BackupService>()
            .AddSingleton<SavedBackupFinder>()
            .AddSingleton<ImportService>()
            .AddSingleton<DryRunService>()
            .AddSingleton<AccessService>()
            .AddSingleton<InterceptingBinder>()
            .AddSingleton<IServiceMethodProvider<InterceptingBinder>>(provider => provider.GetRequiredService<InterceptingBinder>())
            .AddSingleton<DeadlineTokens>()
            .AddSingleton<StateReader>()
            .AddSingleton<RouteReader>()
            .AddSingleton<CommandProposer>()
            .AddSingleton<CallWarnings>()
            .AddSingleton<GrowthGuard>()
            .AddSingleton<IncomingStateGuard>()
            .AddSingleton<ForecastRunner>()
            .AddSingleton<StaleReads>()
            .AddHostedService(provider => provider.GetRequiredService<StaleReads>())
            .AddSingleton<NewCollections>()
            .AddSingleton<FirstRoutes>()
            .AddSingleton<AssignmentCache>()
            .AddSingleton<WorkerListCache>()
            .AddSingleton<ListResponder>()
            .AddSingleton<CollectionStatusCache>()
            .AddSingleton<RerankerRoundRobin>()
            .AddSingleton<OperatorNotices>()
            .AddSingleton<LostStateGuard>()
            .AddSingleton<OldBackupFinder>()
            .AddSingleton<OldRevocationFinder>()
            .AddSingleton<RaftAddressIndex>()
            .AddSingleton<WorkerAddressChecker>()
            // Register reflection manually, because AddGrpcReflection would also list the services of other listeners.
            .AddSingleton(_ => new ReflectionServiceImpl(ServiceDescriptors))
            .AddSingleton(_ => new ReflectionV1ServiceImpl(ServiceDescriptors));
    }

    /// <summary>Maps the placement and admin services, health checks and gRPC reflection.</summary>
    public static void MapPlacementRpc(this IEndpointRouteBuilder endpoints)
    {
        endpoints.MapGrpcService<InterceptingBinder>();
        endpoints.MapGrpcHealthChecksService();
        endpoints.MapGrpcService<ReflectionServiceImpl>();
        endpoints.MapGrpcService<ReflectionV1ServiceImpl>();
    }

    /// <summary>Creates the placement and admin services, and adds their methods to a binder.</summary>
    public static void BindServices(ServiceBinderBase binder, IServiceProvider services)
    {
        Contract.PlacementService.BindService(binder, Get<PlacementService>());
        Admin.MemberService.BindService(binder, Get<MemberService>());
        Admin.ClusterService.BindService(binder, Get<ClusterService>());
        Admin.WorkerService.BindService(binder, Get<WorkerService>());
        Admin.PoolService.BindService(binder, Get<PoolService>());
        Admin.CollectionService.BindService(binder, Get<CollectionService>());
        Admin.OperationsService.BindService(binder, Get<OperationsService>());
        Admin.WatchService.BindService(binder, Get<WatchService>());
        Admin.BackupService.BindService(binder, Get<BackupService>());
        Admin.ImportService.BindService(binder, Get<ImportService>());
        Admin.DryRunService.BindService(binder, Get<DryRunService>());
        Admin.AccessService.BindService(binder, Get<AccessService>());

        T Get<T>()
            where T : notnull => services.GetRequiredService<T>();
    }
}
