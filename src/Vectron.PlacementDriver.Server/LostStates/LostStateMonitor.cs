using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>
/// On every node: logs a lost state, and looks for a new cluster's workers in this node's backups. They may have
/// registered through a node that has none.
/// </summary>
internal sealed partial class LostStateMonitor(
    IReplicationHost replication, OldBackupFinder backups, TimeProvider time, ILogger<LostStateMonitor> logger)
    : IScheduledTask
{
    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(30);

    private readonly LogThrottle errorThrottle = new(TimeSpan.FromMinutes(1), time);
    private readonly LogThrottle warningThrottle = new(TimeSpan.FromHours(1), time);

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        // While a node replays its log, it passes through the states of its cluster's first day.
        var status = replication.Status;
        var state = replication.Current;
        if (!status.IsUpToDate() || state.Identity is null)
        {
            return null;
        }

        LogLossIfDue(state);
        if (FindOldBackup(state) is { } record)
        {
            return record;
        }

        return status.Role == RaftRole.Leader ? LostState.PlanReview(state, replication.NowUnixMs) : null;
    }

    private Command? FindOldBackup(PlacementSnapshot state)
    {
        if (!LostState.IsPossible(state))
        {
            backups.Clear();
            return null;
        }

        // The first scan begins before any worker calls, because a large backup takes seconds to read.
        _ = backups.ScanAsync(ScanInterval);
        return backups.PlanRecord(state, state.WorkerIdsByRaftAddress.Keys);
    }

    private void LogLossIfDue(PlacementSnapshot state)
    {
        if (LostState.Describe(state) is not { } loss)
        {
            return;
        }

        var isError = loss.Severity == Severity.Error;
        var throttle = isError ? errorThrottle : warningThrottle;

        // The steps change when the first worker registers, so they are then logged again at once.
        if (!throttle.TryReserveLine(subject: RestoreRule.IsUnused(state)))
        {
            return;
        }

        if (isError)
        {
            Log.OldWorkersRefused(logger, loss.Problem, loss.Advice);
        }
        else
        {
            Log.PossibleLoss(logger, loss.Problem, loss.Advice);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3260, LogLevel.Error, "Old workers are refused, because {Problem}. What to do: {Advice}")]
        public static partial void OldWorkersRefused(ILogger logger, string problem, string advice);

        [LoggerMessage(3261, LogLevel.Warning, "This cluster is new, but {Problem}. What to do: {Advice}")]
        public static partial void PossibleLoss(ILogger logger, string problem, string advice);
    }
}
