using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Logs failed exports while the node runs, and limits how long its stop waits for the collector.</summary>
internal sealed class ExportLifetime(
    PlacementDriverOptions options, MeterProvider metrics, TracerProvider traces, TimeProvider time,
    ILogger<ExportFailureLog> logger) : LifecycleService, IDisposable
{
    private const int LastExportTimeoutMs = 1_000;

    private readonly ExportFailureLog failureLog = new(options.OtlpEndpoint!, TelemetryVariables.Read(), time, logger);

    /// <summary>Ends the export. The providers are disposed later, and each would wait five seconds.</summary>
    public void Dispose()
    {
        Parallel.Invoke(() => metrics.Shutdown(LastExportTimeoutMs), () => traces.Shutdown(LastExportTimeoutMs));
        failureLog.Dispose();
    }
}
