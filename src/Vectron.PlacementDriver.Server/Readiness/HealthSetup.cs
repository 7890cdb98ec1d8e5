using Microsoft.Extensions.Diagnostics.HealthChecks;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>Sets up the gRPC health service, <c>/healthz</c> and <c>/readyz</c>.</summary>
internal static class HealthSetup
{
    /// <summary>The answer of <c>/healthz</c>.</summary>
    public const string AliveText = "ok";

    /// <summary>The answer of <c>/readyz</c> if the node is ready.</summary>
    public const string ReadyText = "ready";

    /// <summary>
    /// The query parameter that makes <c>/healthz</c> fail if stale routes are turned on, but the node has none.
    /// </summary>
    public const string StaleRoutesParameter = "stale-routes";

    /// <summary>The answer of <c>/healthz</c> if stale routes are asked for, and the node has none.</summary>
    public const string NoStaleRoutesText = "no stale routes";

    // How often the gRPC health service publishes the status to its watchers.
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    // Some load balancers send HEAD requests.
    private static readonly string[] ProbeMethods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>
    /// Registers the readiness check, the gRPC health service, and the services that report and log cluster health.
    /// </summary>
    public static IServiceCollection AddNodeHealth(this IServiceCollection services)
    {
        services.AddSingleton<ReadinessChecker>().AddSingleton<HealthReportCache>().AddHostedService<WorkerHealthMonitor>();
        services.AddSingleton<MemberMonitor>().AddHostedService(provider => provider.GetRequiredService<MemberMonitor>());
        services.AddGrpcHealthChecks(health =>
        {
            // The empty name stands for the whole server. Both names report the result of all checks.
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
        var readiness = endpoints.ServiceProvider.GetRequiredService<ReadinessChecker>();
        var staleReads = endpoints.ServiceProvider.GetRequiredService<StaleReads>();
        var advertised = endpoints.ServiceProvider.GetRequiredService<PlacementDriverOptions>().GrpcAdvertised;
        MapCheck("/healthz", context => ServeHealthAsync(context, staleReads));
        MapCheck("/readyz", context => ServeReadinessAsync(context, readiness));
        return endpoints;

        void MapCheck(string path, RequestDelegate serve) =>
            endpoints.MapMethods(path, ProbeMethods, context => ServeIfIntendedAsync(context, advertised, serve));
    }

    private static Task ServeIfIntendedAsync(HttpContext context, HostPort advertised, RequestDelegate serve)
    {
        if (!IntendedNode.IsOther(context.Request.Query[IntendedNode.Parameter], advertised))
        {
            return serve(context);
        }

        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return context.Response.WriteAsync(IntendedNode.RefusalText + "\n");
    }

    private static Task ServeHealthAsync(HttpContext context, StaleReads staleReads)
    {
        if (context.Request.Query.ContainsKey(StaleRoutesParameter) && staleReads.IsUnavailable)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return context.Response.WriteAsync(NoStaleRoutesText + "\n");
        }

        // A node exits when its Raft log fails, so any node that responds is alive.
        return context.Response.WriteAsync(AliveText + "\n");
    }

    private static async Task ServeReadinessAsync(HttpContext context, ReadinessChecker readiness)
    {
        var failure = await readiness.FindFailureWithSharedReadAsync(context.RequestAborted);
        if (failure is null)
        {
            context.Response.StatusCode = StatusCodes.Status200OK;
            await context.Response.WriteAsync(ReadyText + "\n");
            return;
        }

        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        var reason = CallerAuthenticator.IsUnauthenticated(context) ? failure.PublicReason : failure.Reason;
        await context.Response.WriteAsync(reason + "\n");
    }
}
