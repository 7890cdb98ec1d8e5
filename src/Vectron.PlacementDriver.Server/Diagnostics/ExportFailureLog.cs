using System.Diagnostics.Tracing;
using Vectron.PlacementDriver.Replication.Diagnostics;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Warns if a collector takes no metrics or traces. The exporter tells only its event source.</summary>
internal sealed partial class ExportFailureLog(
    Uri collector, TelemetryVariables variables, TimeProvider time, ILogger logger) : EventListener
{
    private const string ExporterSource = "OpenTelemetry-Exporter-OpenTelemetryProtocol";
    private const int MaxReasonLength = 200;

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(5);

    private readonly LogThrottle throttle = new(WarningInterval, time);

    // The rest of the URL may hold a password or a token.
    private readonly string address = $"{collector.Host}:{collector.Port}";

    /// <inheritdoc/>
    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == ExporterSource)
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    /// <inheritdoc/>
    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        // The event of a failed export begins with the endpoint, and ends with the cause if it has one.
        if (eventData.Payload is not [string endpoint, ..] payload
            || !IsCollector(endpoint)
            || !throttle.TryReserveLine())
        {
            return;
        }

        var cause = payload is [_, .., string last]
            ? variables.HideHeaders(last.Split('\n')[0].TrimEnd())
            : "its answer is not gRPC";
        LogExportFailed(logger, address, cause[..Math.Min(cause.Length, MaxReasonLength)]);
    }

    private bool IsCollector(string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out var url) && $"{url.Host}:{url.Port}" == address;

    [LoggerMessage(
        3050,
        LogLevel.Warning,
        "Metrics or traces did not reach the collector at {Address}. Check that -otlp-endpoint names its port for "
        + "OTLP over gRPC, usually 4317, and check OTEL_EXPORTER_OTLP_HEADERS. The cause: {Reason}")]
    private static partial void LogExportFailed(ILogger logger, string address, string reason);
}
