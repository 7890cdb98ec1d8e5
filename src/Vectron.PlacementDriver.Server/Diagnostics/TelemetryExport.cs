using System.Globalization;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Sends metrics and traces to an OpenTelemetry collector, if one is configured.</summary>
internal static class TelemetryExport
{
    // The activity sources of .NET's gRPC client and HTTP client. Each call between nodes creates a span in both
    // sources. The HTTP client is the one that sends the trace context to the other node.
    private const string GrpcClientSource = "Grpc.Net.Client";
    private const string HttpClientSource = "System.Net.Http";

    /// <summary>
    /// Adds the export that <c>-otlp-endpoint</c> configures. Without that flag, no trace listener is registered, so
    /// tracing costs nothing.
    /// </summary>
    public static IOpenTelemetryBuilder AddOtlpExport(this IOpenTelemetryBuilder telemetry, PlacementDriverOptions options)
    {
        var instanceId = string.Create(CultureInfo.InvariantCulture, $"{options.ClusterId}/{options.NodeId}");

        // OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES are read last, so the operator's values win.
        telemetry.ConfigureResource(resource => resource
            .AddService(
                serviceName: "vectron-placementdriver",
                serviceNamespace: "vectron",
                serviceVersion: ProgramVersion.Text,
                autoGenerateServiceInstanceId: false,
                serviceInstanceId: instanceId)
            .AddEnvironmentVariableDetector());
        if (options.OtlpEndpoint is not { } endpoint)
        {
            return telemetry;
        }

        telemetry.Services.AddHostedService<ExportLifetime>();
        return telemetry
            .UseOtlpExporter(OtlpExportProtocol.Grpc, endpoint)
            .WithTracing(tracing => tracing
                .AddSource(ReplicationTracing.SourceName, GrpcClientSource, HttpClientSource)
                .AddAspNetCoreInstrumentation(incoming => incoming.Filter = ShouldTrace)
                .SetSampler(new ParentBasedSampler(new CallSampler(options.TracePercent / 100.0))));
    }

    // Traces start with calls from clients. A call between nodes is traced only when it carries the context of such a trace.
    private static bool ShouldTrace(HttpContext context) => context.Features.Get<ListenerFeature>()?.ListenerKind switch
    {
        ListenerKind.Clients => true,
        ListenerKind.Peers => context.Request.Headers.ContainsKey("traceparent"),
        _ => false,
    };
}
