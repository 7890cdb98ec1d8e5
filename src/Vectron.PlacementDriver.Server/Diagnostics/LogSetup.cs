using System.Globalization;
using Serilog;
using Serilog.Events;
using Serilog.Formatting.Compact;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Configures logging to the console: text on a terminal, one JSON object per line otherwise.</summary>
internal static class LogSetup
{
    private const string OutputTemplate = "{Timestamp:yyyy-MM-dd HH:mm:ss.fff} {Level:u3} {Message:lj}{NewLine}{Exception}";

    // Log sources whose Information-level messages matter to developers, not to operators.
    private static readonly string[] FrameworkSources = ["Microsoft", "System", "Grpc", "OpenTelemetry"];

    /// <summary>Configures the logger.</summary>
    public static void Configure(LoggerConfiguration logging, PlacementDriverOptions options)
    {
        var level = options.LogThreshold switch
        {
            LogThreshold.Debug => LogEventLevel.Debug,
            LogThreshold.Info => LogEventLevel.Information,
            LogThreshold.Warn => LogEventLevel.Warning,
            _ => LogEventLevel.Error,
        };
        logging.MinimumLevel.Is(level).Enrich.WithProperty("node", options.NodeId).Enrich.With<LogEscapingEnricher>();
        if (level == LogEventLevel.Information)
        {
            foreach (var source in FrameworkSources)
            {
                logging.MinimumLevel.Override(source, LogEventLevel.Warning);
            }
        }

        if (level > LogEventLevel.Debug)
        {
            // While this category is enabled at any level, the web server creates an activity and a log scope for each
            // call, even if nothing is logged.
            logging.MinimumLevel.Override("Microsoft.AspNetCore.Hosting.Diagnostics", LevelAlias.Off);
            logging.Filter.ByExcluding(IsAbandonedCall);
        }

        // Operator actions are always logged, however high the threshold is.
        logging.MinimumLevel.Override(AuditLog.Category, LogEventLevel.Information);

        // The framework logs an error once a second while a node is not ready. The node itself logs the reason.
        logging.MinimumLevel.Override("Microsoft.Extensions.Diagnostics.HealthChecks", LogEventLevel.Fatal);
        if (options.LogFormat == LogFormat.Text || (options.LogFormat == LogFormat.Auto && !Console.IsOutputRedirected))
        {
            logging.WriteTo.Console(outputTemplate: OutputTemplate, formatProvider: CultureInfo.InvariantCulture);
        }
        else
        {
            logging.WriteTo.Console(new RenderedCompactJsonFormatter());
        }
    }

    // The gRPC library logs an error when a client cancels a call before the request has arrived. The library also logs
    // an error when a call's deadline expires just before the response is written, because the web server then rejects
    // the write.
    private static bool IsAbandonedCall(LogEvent logEvent) =>
        logEvent.Exception is IOException or InvalidOperationException { Source: "Microsoft.AspNetCore.Server.Kestrel.Core" }
        && logEvent.Properties.GetValueOrDefault("SourceContext") is ScalarValue { Value: "Grpc.AspNetCore.Server.ServerCallHandler" };
}
