using System.Collections.Immutable;
using Serilog.Core;
using Serilog.Events;
using Serilog.Parsing;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Limits the log lines that every call can cause. It passes on the first few of each kind in a minute, and then
/// reports how many more there were. All other lines, such as audit lines, always pass.
/// </summary>
internal sealed class CallLogLimiter : ILogEventSink, IDisposable
{
    /// <summary>The messages that are limited, besides those of the gRPC library and the web server.</summary>
    public static readonly ImmutableArray<int> EventIds =
    [
        2000, 2007, 2022, // A peer's call was refused, stale or damaged.
        2214, 2301, 2303, // A write was not replicated, or its outcome is unknown.
        3100, 3102, // A client's call was slow, or failed unexpectedly.
        3110, 3112, // A worker's heartbeat does not match the state.
        3131, // A client did not read its answers.
        3264, // A worker with a used disk got no id.
    ];

    private const int MaxLinesPerKind = 5;
    private const string SummaryPrefix = "Suppressed more lines ({Suppressed}) in the last minute, such as: ";

    private readonly ILogEventSink output;
    private readonly TimeProvider time;
    private readonly LogQuotas<LineKind, LogEvent> quotas;

    public CallLogLimiter(ILogEventSink output, TimeProvider time)
    {
        this.output = output;
        this.time = time;
        quotas = new(MaxLinesPerKind, time, (_, count, last) => output.Emit(CreateSummary(last, count)));
    }

    /// <inheritdoc/>
    public void Emit(LogEvent logEvent)
    {
        if (!IsLimited(logEvent) || TryReserveLine(logEvent))
        {
            output.Emit(logEvent);
        }
    }

    /// <summary>Reports the lines that were suppressed in the unfinished minute.</summary>
    public void Dispose() => quotas.Dispose();

    private static bool IsLimited(LogEvent line)
    {
        var source = GetText(line, Constants.SourceContextPropertyName) ?? "";
        if (source.StartsWith("Grpc.AspNetCore.Server", StringComparison.Ordinal)
            || source.StartsWith("Microsoft.AspNetCore.Server.Kestrel", StringComparison.Ordinal))
        {
            return true;
        }

        var eventId = line.Properties.GetValueOrDefault("EventId") as StructureValue;
        var id = eventId?.Properties.FirstOrDefault(property => property.Name == "Id")?.Value;
        return id is ScalarValue { Value: int number } && EventIds.Contains(number);
    }

    private static string? GetText(LogEvent line, string property) =>
        (line.Properties.GetValueOrDefault(property) as ScalarValue)?.Value as string;

    private bool TryReserveLine(LogEvent line)
    {
        var subject = GetText(line, "Method") ?? GetText(line, "Reason");
        var kind = new LineKind(
            line.MessageTemplate.Text, subject, line.Exception?.GetType(), line.Exception?.StackTrace);

        // A reason can quote the caller, so there can be any number of them.
        return quotas.TryReserveLine(kind, line, sharedKind: kind with { Subject = null });
    }

    // The summary keeps the example's level and properties, so that the same filters find it.
    private LogEvent CreateSummary(LogEvent example, long suppressedCount)
    {
        var template = new MessageTemplateParser().Parse(SummaryPrefix + example.MessageTemplate.Text);
        var properties = example.Properties
            .Select(property => new LogEventProperty(property.Key, property.Value))
            .Append(new LogEventProperty("Suppressed", new ScalarValue(suppressedCount)));
        return new LogEvent(time.GetLocalNow(), example.Level, example.Exception, template, properties);
    }

    // Each method and each error is counted separately, so that a frequent one cannot hide a rare one.
    private sealed record LineKind(string Template, string? Subject, Type? ExceptionType, string? StackTrace);
}
