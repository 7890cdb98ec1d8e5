using Serilog.Events;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Recognizes errors that libraries log although nothing is wrong with the node. Each rule matches exactly one case in
/// a library's source. Never widen a rule to silence an error whose cause you do not know.
/// </summary>
internal static class HarmlessErrors
{
    /// <summary>Whether the gRPC library logged the line only because a call was cancelled or has expired.</summary>
    public static bool IsAbandonedCall(LogEvent logEvent) =>
        IsCausedByCancellation(logEvent.Exception) && IsFrom(logEvent, "Grpc.AspNetCore.Server.ServerCallHandler");

    /// <summary>Whether a read or write of a running call failed only because that call was cancelled.</summary>
    public static bool IsCausedByCancellation(Exception? exception) => exception switch
    {
        // The caller reset its stream, or its connection ended. Kestrel's Http2Stream.AbortCore fails the read at once,
        // but cancels the call's token on another thread. The gRPC library logs an error if it sees the failure first.
        IOException { Message: "The client reset the request stream." or "The request stream was aborted." } => true,

        // HttpContextStreamReader and HttpContextStreamWriter throw these if the call's token is cancelled. They check
        // that before they touch a buffer.
        InvalidOperationException { Message: "Can't read messages after the request is complete." } => true,
        InvalidOperationException { Message: "Can't write the message because the request is complete." } => true,
        _ => false,
    };

    /// <summary>
    /// Whether the line only reports the result of a health check. The framework logs an error once a second while a
    /// node is not ready, and the node itself logs the reason. The line for a check that threw has its exception.
    /// </summary>
    public static bool IsHealthCheckResult(LogEvent logEvent) =>
        logEvent.Exception is null
        && logEvent.Properties.ContainsKey("HealthStatus")
        && IsFrom(logEvent, "Microsoft.Extensions.Diagnostics.HealthChecks.DefaultHealthCheckService");

    private static bool IsFrom(LogEvent logEvent, string category) =>
        logEvent.Properties.GetValueOrDefault("SourceContext") is ScalarValue { Value: string source }
        && source == category;
}
