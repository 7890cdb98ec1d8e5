using OpenTelemetry.Metrics;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Rpc.Calls;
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
            .AddSingleton<SizeMetrics>()
            .AddSingleton<PoolMetrics>()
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
        _ = endpoints.ServiceProvider.GetRequiredService<SizeMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<PoolMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<HealthMetrics>();
        _ = endpoints.ServiceProvider.GetRequiredService<SchedulingMetrics>();
        endpoints.MapPrometheusScrapingEndpoint(
            "/metrics", meterProvider: null, pipeline => pipeline.Use(CollectInTurnAsync), optionsName: null);
        return endpoints;
    }

    /// <summary>Maps <c>/debug/state</c>.</summary>
    public static IEndpointRouteBuilder MapDebugState(this IEndpointRouteBuilder endpoints)
    {
        var reporter = endpoints.ServiceProvider.GetRequiredService<StateReporter>();
        var forecasts = endpoints.ServiceProvider.GetRequiredService<ForecastRunner>();
        endpoints.MapGet("/debug/state", async context =>
        {
            var description = await forecasts.RunAsync(context, _ => reporter.Describe(), context.RequestAborted);
            await context.Response.WriteAsJsonAsync(
                description, DiagnosticsJson.Default.StateDescription, cancellationToken: context.RequestAborted);
        });
        return endpoints;
    }

    private static async Task CollectInTurnAsync(HttpContext context, RequestDelegate next)
    {
        var read = context.RequestServices.GetRequiredService<LargeReadMiddleware>().Begin(context)!;
        await read.TakeTurnAsync(context.RequestAborted);

        // The exporter waits for its earlier readers before it collects, so it must never write to a client directly.
        var body = context.Response.Body;
        using var text = new MemoryStream();
        context.Response.Body = text;
        try
        {
            await next(context);
            await context.Response.BodyWriter.FlushAsync(CancellationToken.None);
        }
        finally
        {
            context.Response.Body = body;
        }

        var write = body.WriteAsync(text.GetBuffer().AsMemory(0, (int)text.Length), context.RequestAborted);
        await read.SendAsync(write.AsTask(), text.Length);
    }
}
