using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Logs why this node cannot serve. The first message comes once the outage has lasted longer than an election takes,
/// and is then repeated periodically.
/// </summary>
internal sealed partial class ServingWatch(IReplica replica, TimeProvider time, ILogger<ServingWatch> logger) : IScheduledDuty
{
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private long? since;
    private long? toldAt;

    /// <inheritdoc/>
    public Command? Next()
    {
        var reason = replica.Status.WaitingFor;
        if (reason.Length == 0)
        {
            if (toldAt is not null)
            {
                Log.Serves(logger, (long)time.GetElapsedTime(since!.Value).TotalSeconds);
            }

            (since, toldAt) = (null, null);
            return null;
        }

        since ??= time.GetTimestamp();
        if (time.GetElapsedTime(since.Value) >= ReportAfter && (toldAt is not { } told || time.GetElapsedTime(told) >= Period))
        {
            toldAt = time.GetTimestamp();
            Log.CannotServe(logger, (long)time.GetElapsedTime(since.Value).TotalSeconds, reason);
        }

        return null;
    }

    private static partial class Log
    {
        [LoggerMessage(3220, LogLevel.Warning, "This node has not been able to serve for {Seconds} s: {Reason}")]
        public static partial void CannotServe(ILogger logger, long seconds, string reason);

        [LoggerMessage(3221, LogLevel.Information, "This node serves again, after {Seconds} s")]
        public static partial void Serves(ILogger logger, long seconds);
    }
}
