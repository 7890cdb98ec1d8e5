using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Restoring;

/// <summary>Concludes from a state whether its nodes have lost an earlier one, and what a node must propose.</summary>
public static class LostState
{
    internal const string Problem = "the workers belong to a state that these nodes lack";
    internal static readonly AdviceText Advice =
        "look for the nodes' old data directories, as on a volume that is not mounted, "
        + "and start the nodes on them. If the data is gone, run " + ShellCommand.Template("restore FILE")
        + " with the newest backup. Keep running workers running, and start the others only afterwards";

    /// <inheritdoc cref="LostStateEvidence.IsPossible"/>
    public static bool IsPossible(PlacementSnapshot state) =>
        LostStateEvidence.IsPossible(state.NextShardId, state.Freeze);

    /// <summary>
    /// Returns the command that makes the cluster skip the ids of a backup that is ahead of it; null if the cluster
    /// knows of those ids, or cannot record them.
    /// </summary>
    public static Command? PlanNewerBackupRecord(
        PlacementSnapshot state, ulong nodeId, ulong nextWorkerId, ulong nextShardId)
    {
        var record = new RecordNewerBackup(nodeId, nextWorkerId, nextShardId);
        return record.IsNewsTo(state) ? record : null;
    }

    /// <summary>Describes the loss and its remedy, as the check <c>lost-state</c> does; null for no loss.</summary>
    public static (Severity Severity, string Problem, string Advice)? Describe(PlacementSnapshot state) =>
        LostStateChecker.FindViolation(state) is { } loss ? (loss.Severity, loss.Problem, loss.Advice.Text) : null;

    /// <summary>Returns a command if the finding is out of date, because the state's clock has stood still.</summary>
    public static Command? PlanReview(PlacementSnapshot state, long nowUnixMs)
    {
        var shownSeverity = LostStateChecker.FindSeverity(state, state.ClockUnixMs);
        return shownSeverity == LostStateChecker.FindSeverity(state, nowUnixMs) ? null : new AdvanceClock();
    }

    /// <summary>
    /// Returns the command that records an earlier cluster's backup, which lists the worker at the Raft address.
    /// Returns null if the state already knows of such high ids.
    /// </summary>
    public static Command? PlanBackupRecord(
        PlacementSnapshot state, ulong nodeId, string raftAddress, ulong highestWorkerId, ulong highestShardId)
    {
        var isKnown = state.LostStateSigns is { } signs
            && !IsNews(highestWorkerId, signs.SeenWorkerId)
            && !IsNews(highestShardId, signs.SeenShardId);
        return isKnown ? null : new RecordOldBackup(nodeId, raftAddress, highestWorkerId, highestShardId);

        static bool IsNews(ulong id, ulong seenId) => id > seenId && id <= UnknownValues.MaxPlausibleId;
    }

    /// <summary>Says why the cluster is frozen; empty if it is not.</summary>
    public static string DescribeFreeze(PlacementSnapshot state)
    {
        if (IsCauseOfFreeze(state))
        {
            return $"{Problem}; {Advice}";
        }

        return state.Freeze?.Reason ?? "";
    }

    /// <summary>Whether no worker has ever registered with these nodes, yet old workers have called them.</summary>
    internal static bool IsEvident(PlacementSnapshot state)
    {
        // A freeze names the unknown worker whose heartbeat began it.
        var freezeNamesUnknownWorker = state.Freeze is { SeenWorkerId: > 0 };

        // Without a freeze, the driver reserves the unknown worker's id.
        var hasReservedUnknownId = state.ReservedWorkerIds is not null;

        var hasSeenUnknownWorker = freezeNamesUnknownWorker || hasReservedUnknownId || state.LostStateSigns is not null;
        var hasNeverRegisteredWorker = state.NextWorkerId == 1;
        return hasNeverRegisteredWorker && hasSeenUnknownWorker;
    }

    // False while a backup is being received, because the restore that the advice asks for has already begun.
    internal static bool IsCauseOfFreeze(PlacementSnapshot state) =>
        state is { Freeze: not null, IncomingBackup: null } && IsEvident(state);
}
