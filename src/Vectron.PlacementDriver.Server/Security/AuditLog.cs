using System.Net;
using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Logs the caller, request and outcome of every audited call. Entries use <see cref="Category"/> and are written
/// regardless of the log level.
/// </summary>
internal sealed partial class AuditLog(ILoggerFactory loggerFactory)
{
    /// <summary>The log category.</summary>
    public const string Category = "Vectron.PlacementDriver.Audit";

    private const string AnonymousCaller = "an anonymous caller";

    private readonly ILogger logger = loggerFactory.CreateLogger(Category);

    /// <summary>Logs a finished call.</summary>
    public void Ended(Identity? caller, ServerCallContext call, IMessage request, StatusCode outcome, string detail)
    {
        var requestText = request.ToString()!;
        var callerName = caller?.ToString() ?? AnonymousCaller;
        Log.Ended(logger, callerName, call.Peer, call.Method, requestText, outcome, detail);
    }

    /// <summary>Logs a call that was refused before its request was read.</summary>
    public void Refused(Identity caller, IPAddress callerAddress, string method, Status status) => Log.Refused(
        logger, caller.ToString(), callerAddress.ToString(), method, status.StatusCode, status.Detail);

    private static partial class Log
    {
        [LoggerMessage(3420, LogLevel.Information, "Audit: {Caller} from {Peer} called {Method} {Request}: {Outcome} {Detail}")]
        public static partial void Ended(
            ILogger logger, string caller, string peer, string method, string request, StatusCode outcome, string detail);

        [LoggerMessage(3421, LogLevel.Warning, "Audit: {Caller} from {Peer} was denied access to {Method}: {Outcome} {Detail}")]
        public static partial void Refused(
            ILogger logger, string caller, string peer, string method, StatusCode outcome, string detail);
    }
}
