using Microsoft.Extensions.Diagnostics.HealthChecks;
using Vectron.PlacementDriver.Server.Security;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>Wires the gRPC health service, <c>/healthz</c> and <c>/readyz</c>.</summary>
internal static class HealthSetup
{
    // How often the gRPC health service publishes the status to its watchers.
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    // Some load balancers send HEAD requests.
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Registers readiness, the gRPC health service, and the reports and logs of the cluster's health.</summary>
    public static IServiceCollection AddNodeHealth(this IServiceCollection services)
    {
        services.AddSingleton<Readiness>().AddSingleton<HealthReports>().AddHostedService<WorkerHealthMonitor>();
        services.AddGrpcHealthChecks(health =>
        {
            health.Services.Map("", _ => true);
            health.Services.Map(Contract.PlacementService.Descriptor.FullName, _ => true);
        }).AddCheck<ReadinessCheck>("ready");
        return services.Configure<HealthCheckPublisherOptions>(publisher =>
        {
            publisher.Delay = TimeSpan.Zero;
            publisher.Period = PublishInterval;
        });
    }

    /// <summary>Maps <c>/healthz</c> and <c>/readyz</c>.</summary>
    public static IEndpointRouteBuilder MapNodeHealth(this IEndpointRouteBuilder endpoints)
    {
        var readiness = endpoints.ServiceProvider.GetRequiredService<Readiness>();

        // A node exits when its Raft log breaks, so any node that answers is alive.
        endpoints.MapMethods("/healthz", Methods, context => context.Response.WriteAsync("ok\n"));
        endpoints.MapMethods("/readyz", Methods, async context =>
        {
            var obstacle = await readiness.FindObstacleAsync(context.RequestAborted);
            context.Response.StatusCode = obstacle is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
            var text = obstacle is null ? "ready" : Callers.IsUnauthenticated(context) ? obstacle.PublicReason : obstacle.Reason;
            await context.Response.WriteAsync(text + "\n");
        });
        return endpoints;
    }
}
