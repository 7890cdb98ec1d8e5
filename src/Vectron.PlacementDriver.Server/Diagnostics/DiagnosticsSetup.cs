using OpenTelemetry.Metrics;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Sets up metrics, traces and <c>/debug/state</c>.</summary>
internal static class DiagnosticsSetup
{
    /// <summary>Registers the meters and their exporters.</summary>
    public static IServiceCollection AddTelemetry(this IServiceCollection services, PlacementDriverOptions options)
    {
        services.AddOpenTelemetry()
            .WithMetrics(metrics => metrics
                .AddMeter(ServerMetrics.MeterName + "*", "System.Runtime", "Microsoft.AspNetCore.Server.Kestrel")
                .AddMeter(LibraryMetrics.MeterNames)
                .AddView(LibraryMetrics.ConfigureView)
                .AddPrometheusExporter())
            .AddOtlpExport(options);
        return services
            .AddSingleton<SlowCallCounter>()
            .AddSingleton<ServerMetrics>()
            .AddSingleton<StateMetrics>()
            .AddSingleton<HealthMetrics>()
            .AddSingleton<SchedulingMetrics>()
            .AddSingleton<StateReporter>();
    }

    /// <summary>Maps <c>/metrics</c>.</summary>
    public static IEndpointRouteBuilder MapNodeMetrics(this IEndpointRouteBuilder endpoints)
    {
        // Creating these instances registers their observable gauges.
        _ = endpoints.ServiceProvider.GetRequiredService<ServerMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<StateMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<HealthMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<SchedulingMetrics>();
        endpoints.MapPrometheusScrapingEndpoint("/metrics");
        return endpoints;
    }

    /// <summary>Maps <c>/debug/state</c>.</summary>
    public static IEndpointRouteBuilder MapDebugState(this IEndpointRouteBuilder endpoints)
    {
        var reporter = endpoints.ServiceProvider.GetRequiredService<StateReporter>();
        endpoints.MapGet("/debug/state", context => context.Response.WriteAsJsonAsync(
            reporter.Describe(), DiagnosticsJson.Default.StateDescription, cancellationToken: context.RequestAborted));
        return endpoints;
    }
}
