using Serilog;
using Serilog.Configuration;
using Serilog.Core;
using Serilog.Events;
using Serilog.Sinks.Async;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Writes log lines on a thread of its own, so that an output that nobody reads cannot block the node. Lines that do
/// not fit into the queue, or that the output refuses, are dropped and counted.
/// </summary>
internal sealed class LogQueue : ILogEventSink, ILoggingFailureListener, IAsyncLogEventSinkMonitor, IDisposable
{
    /// <summary>How long an exiting process waits for its output to be read.</summary>
    public static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly Logger output;
    private readonly Lock disposeLock = new();

    // Shows how full the queue is. Serilog provides it while the queue runs.
    private IAsyncLogEventSinkInspector? inspector;
    private long droppedAuditLines;
    private long droppedOtherLines;

    // Set by any thread that drops a line, and cleared by the thread that raises Recovered.
    private bool hasUnreportedLoss;
    private bool isDisposed;

    /// <summary>Creates the queue and starts its thread.</summary>
    /// <param name="writeTo">Configures the output.</param>
    /// <param name="capacity">The number of lines that may wait.</param>
    public LogQueue(Action<LoggerSinkConfiguration> writeTo, int capacity = 10_000)
    {
        void WriteThroughQueue(LoggerSinkConfiguration sink) =>
            sink.Async(writeTo, capacity, blockWhenFull: false, monitor: this);

        // Fallible makes Serilog report dropped lines to this object's OnLoggingFailed.
        output = new LoggerConfiguration()
            .MinimumLevel.Verbose()
            .WriteTo.Fallible(WriteThroughQueue, this)
            .CreateLogger();
    }

    /// <summary>Raised for each dropped line. Handlers must not log.</summary>
    public event Action? LineDropped;

    /// <summary>Raised when lines were dropped and the queue is at most half full again. Handlers may log.</summary>
    public event Action? Recovered;

    /// <summary>The number of audit lines that were dropped.</summary>
    public long DroppedAuditLines => Interlocked.Read(ref droppedAuditLines);

    /// <summary>The number of other lines that were dropped.</summary>
    public long DroppedOtherLines => Interlocked.Read(ref droppedOtherLines);

    /// <inheritdoc/>
    public void Emit(LogEvent logEvent)
    {
        // The report of a loss is itself a log line. That line must not trigger another report.
        if (Volatile.Read(ref hasUnreportedLoss) && !IsFrom(logEvent, typeof(LogLossReporter).FullName))
        {
            ReportLossIfRecovered();
        }

        output.Write(logEvent);
    }

    /// <summary>Writes the waiting lines, but gives up after <see cref="FlushTimeout"/>.</summary>
    public void Dispose()
    {
        // A second caller waits for the first, because either may end the process next.
        using var scope = disposeLock.EnterScope();
        if (isDisposed)
        {
            return;
        }

        isDisposed = true;

        // Disposing of the logger waits for the output without a limit, so another thread does it.
        var flush = new Thread(() => output.Dispose()) { IsBackground = true };
        flush.Start();
        _ = flush.Join(FlushTimeout);
    }

    void ILoggingFailureListener.OnLoggingFailed(
        object sender, LoggingFailureKind kind, string message, IReadOnlyCollection<LogEvent>? events, Exception? exception)
    {
        foreach (var logEvent in events ?? [])
        {
            if (IsFrom(logEvent, AuditLog.Category))
            {
                _ = Interlocked.Increment(ref droppedAuditLines);
            }
            else
            {
                _ = Interlocked.Increment(ref droppedOtherLines);
            }

            Volatile.Write(ref hasUnreportedLoss, true);
            LineDropped?.Invoke();
        }
    }

    void IAsyncLogEventSinkMonitor.StartMonitoring(IAsyncLogEventSinkInspector inspector) => this.inspector = inspector;

    void IAsyncLogEventSinkMonitor.StopMonitoring(IAsyncLogEventSinkInspector inspector) => this.inspector = null;

    private void ReportLossIfRecovered()
    {
        var hasAmpleRoom = inspector is { } queue && queue.Count <= queue.BufferSize / 2;
        if (!hasAmpleRoom)
        {
            return;
        }

        var isFirstToReport = Interlocked.Exchange(ref hasUnreportedLoss, false);
        if (isFirstToReport)
        {
            Recovered?.Invoke();
        }
    }

    private static bool IsFrom(LogEvent logEvent, string? category)
    {
        var source = logEvent.Properties.GetValueOrDefault(Constants.SourceContextPropertyName);
        return source is ScalarValue { Value: string sourceName } && sourceName == category;
    }
}
