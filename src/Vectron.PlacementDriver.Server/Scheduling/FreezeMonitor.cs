using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>Logs an error on every node, once a minute, while the cluster is frozen.</summary>
internal sealed partial class FreezeMonitor(
    IReplicationHost replication, TimeProvider time, ILogger<FreezeMonitor> logger) : IScheduledTask
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly LogThrottle throttle = new(LogInterval, time);
    private bool hasLoggedFreeze;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        // This task only logs. It never has a command to propose.
        LogFreezeState();
        return null;
    }

    private void LogFreezeState()
    {
        // Wait until the node is serving and has replayed its log, because a freeze in the log may have ended long ago.
        if (!replication.Status.IsUpToDate())
        {
            return;
        }

        var state = replication.Current;
        if (state.Freeze is not null)
        {
            LogFreezeIfDue(state);
        }
        else if (hasLoggedFreeze)
        {
            Log.FrozenNoMore(logger);
            hasLoggedFreeze = false;
            throttle.Reset();
        }
    }

    private void LogFreezeIfDue(PlacementSnapshot state)
    {
        if (throttle.TryReserveLine())
        {
            Log.Frozen(logger, LostState.DescribeFreeze(state));
            hasLoggedFreeze = true;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3210, LogLevel.Error, "The cluster is frozen: {Reason}. Workers get empty assignment lists, and nothing is placed or moved until an operator ends the freeze")]
        public static partial void Frozen(ILogger logger, string reason);

        [LoggerMessage(3211, LogLevel.Information, "The cluster is no longer frozen")]
        public static partial void FrozenNoMore(ILogger logger);
    }
}
