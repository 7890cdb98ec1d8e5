using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Logs why this node cannot serve requests. The message is first logged when the outage has lasted longer than a
/// normal election, and is then repeated periodically.
/// </summary>
internal sealed partial class ServingMonitor(
    IReplicationHost replication, TimeProvider time, ILogger<ServingMonitor> logger) : IScheduledTask
{
    private static readonly TimeSpan FirstLogDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly LogThrottle throttle = new(LogInterval, time);

    // When the current outage began; null while the node is serving.
    private long? outageStartTimestamp;
    private bool wasOutageLogged;

    /// <summary>Checks whether the node serves. This task only logs, so it never returns a command.</summary>
    public Command? GetNextCommand()
    {
        var reason = replication.Status.WaitingFor;
        var isServing = reason.Length == 0;
        if (isServing)
        {
            EndOutage();
        }
        else
        {
            outageStartTimestamp ??= time.GetTimestamp();
            LogOutageIfDue(reason);
        }

        return null;
    }

    private void EndOutage()
    {
        if (wasOutageLogged)
        {
            Log.Serves(logger, (long)GetOutageDuration().TotalSeconds);
        }

        outageStartTimestamp = null;
        wasOutageLogged = false;
        throttle.Reset();
    }

    private void LogOutageIfDue(string reason)
    {
        if (GetOutageDuration() >= FirstLogDelay && throttle.TryReserveLine())
        {
            wasOutageLogged = true;
            Log.CannotServe(logger, (long)GetOutageDuration().TotalSeconds, reason);
        }
    }

    private TimeSpan GetOutageDuration() => time.GetElapsedTime(outageStartTimestamp!.Value);

    private static partial class Log
    {
        [LoggerMessage(3220, LogLevel.Warning, "This node has not been able to serve for {Seconds} s: {Reason}")]
        public static partial void CannotServe(ILogger logger, long seconds, string reason);

        [LoggerMessage(3221, LogLevel.Information, "This node is serving again after {Seconds} s")]
        public static partial void Serves(ILogger logger, long seconds);
    }
}
