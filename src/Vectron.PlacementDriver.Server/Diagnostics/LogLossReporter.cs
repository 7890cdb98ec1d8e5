using System.Diagnostics.Metrics;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Reports dropped log lines: in a metric, in a notice for the operator, and in the log once it works again.</summary>
internal sealed partial class LogLossReporter(LogQueue queue, OperatorNotices notices, IMeterFactory meters, ILogger<LogLossReporter> logger)
    : IHostedService
{
    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = meters.Create(ServerMetrics.MeterName + ".Log").CreateObservableCounter(
            "vectron_pd_log_lines_dropped",
            ObserveDroppedLines,
            description: "Log lines that were lost because standard output was not read or could not be written, by kind: audit or other.");
        queue.LineDropped += () => notices.Add("log lines were dropped within the last hour: check the program that reads the node's standard output");
        queue.Recovered += () => Log.LinesDropped(logger, queue.DroppedAuditLines, queue.DroppedOtherLines);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private Measurement<long>[] ObserveDroppedLines() =>
    [
        new(queue.DroppedAuditLines, new KeyValuePair<string, object?>("kind", "audit")),
        new(queue.DroppedOtherLines, new KeyValuePair<string, object?>("kind", "other")),
    ];

    private static partial class Log
    {
        [LoggerMessage(3044, LogLevel.Error,
            "The log has a gap, because standard output did not accept lines. Dropped since the start: {AuditLines} audit lines, {OtherLines} other lines")]
        public static partial void LinesDropped(ILogger logger, long auditLines, long otherLines);
    }
}
