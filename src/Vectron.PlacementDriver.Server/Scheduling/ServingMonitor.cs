using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Logs why this node cannot serve requests. The message is first logged when the outage has lasted longer than a
/// normal election, and is then repeated periodically.
/// </summary>
internal sealed partial class ServingMonitor(IReplicationHost replication, TimeProvider time, ILoggerFactory loggerFactory) : IScheduledTask
{
    private static readonly TimeSpan FirstLogDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    // Keeps the category name from earlier releases, because operators filter by it.
    private readonly ILogger logger = loggerFactory.CreateLogger("Vectron.PlacementDriver.Server.Scheduling.ServingWatch");

    private long? outageStartTimestamp;
    private long? lastLogTimestamp;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var reason = replication.Status.WaitingFor;
        if (reason.Length == 0)
        {
            if (lastLogTimestamp is not null)
            {
                Log.Serves(logger, (long)time.GetElapsedTime(outageStartTimestamp!.Value).TotalSeconds);
            }

            (outageStartTimestamp, lastLogTimestamp) = (null, null);
            return null;
        }

        outageStartTimestamp ??= time.GetTimestamp();
        if (time.GetElapsedTime(outageStartTimestamp.Value) >= FirstLogDelay && !HasLoggedRecently())
        {
            lastLogTimestamp = time.GetTimestamp();
            Log.CannotServe(logger, (long)time.GetElapsedTime(outageStartTimestamp.Value).TotalSeconds, reason);
        }

        return null;
    }

    private bool HasLoggedRecently() => lastLogTimestamp is { } last && time.GetElapsedTime(last) < LogInterval;

    private static partial class Log
    {
        [LoggerMessage(3220, LogLevel.Warning, "This node has not been able to serve for {Seconds} s: {Reason}")]
        public static partial void CannotServe(ILogger logger, long seconds, string reason);

        [LoggerMessage(3221, LogLevel.Information, "This node is serving again after {Seconds} s")]
        public static partial void Serves(ILogger logger, long seconds);
    }
}
