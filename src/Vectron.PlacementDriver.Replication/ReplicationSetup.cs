using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication;

/// <summary>Registers the replication services and maps their gRPC endpoint.</summary>
public static class ReplicationSetup
{
    /// <summary>
    /// Registers this node's <see cref="ReplicationHost"/>, both as itself and as <see cref="IReplicationHost"/>.
    /// Resolving the host for the first time opens its data directory, and may throw a
    /// <see cref="DataDirectoryException"/>.
    /// </summary>
    /// <param name="services">The program's services.</param>
    /// <param name="options">The validated options.</param>
    /// <param name="completeOptions">Adds options that depend on other services; may be null.</param>
    public static IServiceCollection AddReplication(
        this IServiceCollection services,
        ReplicationOptions options,
        Func<IServiceProvider, ReplicationOptions, ReplicationOptions>? completeOptions = null)
    {
        services.AddGrpc().AddServiceOptions<PeerBinder>(service =>
        {
            // Peers are trusted cluster members, and the sender already limits the size of a batch.
            service.MaxReceiveMessageSize = null;
            service.MaxSendMessageSize = null;
        });
        return services
            .AddSingleton(provider =>
            {
                var completedOptions = completeOptions?.Invoke(provider, options) ?? options;
                var loggerFactory = provider.GetRequiredService<ILoggerFactory>();
                var time = provider.GetRequiredService<TimeProvider>();
                return ReplicationHost.Open(completedOptions, loggerFactory, time);
            })
            .AddSingleton<IReplicationHost>(provider => provider.GetRequiredService<ReplicationHost>())
            .AddSingleton(provider => new PeerBinder(provider.GetRequiredService<ReplicationHost>().PeerServer))
            .AddSingleton<IServiceMethodProvider<PeerBinder>>(provider => provider.GetRequiredService<PeerBinder>());
    }

    /// <summary>Maps the service that the other nodes call. Map it on the raft address only.</summary>
    public static void MapPeerService(this IEndpointRouteBuilder endpoints) => endpoints.MapGrpcService<PeerBinder>()
        .WithMetadata(new UnlimitedRequestSize());

    /// <summary>Removes the request size limit, because a batch may be larger than any client's request.</summary>
    private sealed class UnlimitedRequestSize : IRequestSizeLimitMetadata
    {
        public long? MaxRequestBodySize => null;
    }
}
