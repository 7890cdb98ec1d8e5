using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Logs why this node cannot serve. The first message comes once the outage has lasted longer than an election takes,
/// and is then repeated periodically.
/// </summary>
internal sealed partial class ServingMonitor(IReplicationHost replication, TimeProvider time, ILoggerFactory loggers) : IScheduledTask
{
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    // Keeps the category name from earlier releases, because operators filter by it.
    private readonly ILogger logger = loggers.CreateLogger("Vectron.PlacementDriver.Server.Scheduling.ServingWatch");

    private long? outageStartedAt;
    private long? lastLoggedAt;

    /// <inheritdoc/>
    public Command? Next()
    {
        var reason = replication.Status.WaitingFor;
        if (reason.Length == 0)
        {
            if (lastLoggedAt is not null)
            {
                Log.Serves(logger, (long)time.GetElapsedTime(outageStartedAt!.Value).TotalSeconds);
            }

            (outageStartedAt, lastLoggedAt) = (null, null);
            return null;
        }

        outageStartedAt ??= time.GetTimestamp();
        if (time.GetElapsedTime(outageStartedAt.Value) >= ReportAfter && (lastLoggedAt is not { } loggedAt || time.GetElapsedTime(loggedAt) >= Period))
        {
            lastLoggedAt = time.GetTimestamp();
            Log.CannotServe(logger, (long)time.GetElapsedTime(outageStartedAt.Value).TotalSeconds, reason);
        }

        return null;
    }

    private static partial class Log
    {
        [LoggerMessage(3220, LogLevel.Warning, "This node has not been able to serve for {Seconds} s: {Reason}")]
        public static partial void CannotServe(ILogger logger, long seconds, string reason);

        [LoggerMessage(3221, LogLevel.Information, "This node is serving again after {Seconds} s")]
        public static partial void Serves(ILogger logger, long seconds);
    }
}
