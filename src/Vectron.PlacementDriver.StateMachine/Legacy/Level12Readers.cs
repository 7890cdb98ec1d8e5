using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>Up to feature level 12, some decisions read a message's code or the history instead of a field.</summary>
internal static class Level12Readers
{
    // A planner stores a PlanTarget message, whose first argument says why the move was planned.
    public static MoveCause? FindCause(ShardMove move) => move.Reason switch
    {
        { Code: MessageCode.RequestedByOperator } => MoveCause.Operator,
        { Code: MessageCode.PlanTarget, Arguments: [var cause, ..] } => ToCause(cause.Message?.Code),
        _ => null,
    };

    public static bool IsForRestore(ClusterFreeze freeze) => freeze.Reason.HasCode(MessageCode.BackupBeingRestored);

    public static bool MayAffectCopies(HistoryEntry entry) => entry.Text.Code != MessageCode.IndexGoodAgain;

    public static bool ReachesBackTo(HistoryLedger history, long revision) =>
        !history.Entries.IsEmpty && history.Entries[0].Revision <= revision;

    public static bool MayHaveEventSince(HistoryLedger history, ulong workerId, long revision) =>
        !ReachesBackTo(history, revision)
        || history.Entries.Any(entry => entry.WorkerId == workerId && entry.Revision > revision);

    public static bool EndsWithConfirmation(HistoryLedger history, ulong workerId) =>
        history.Entries.FindLast(entry => entry.WorkerId == workerId)?.Text.Code == MessageCode.CopiesConfirmed;

    public static (ulong WorkerId, long Revision)[] FindConfirmations(HistoryLedger history) =>
    [
        .. history.Entries
            .Where(entry => entry.Text.Code == MessageCode.CopiesConfirmed)
            .Select(entry => (entry.WorkerId, entry.Revision)),
    ];

    /// <summary>Explains how an event of one of the workers has outdated a confirmation; null if none has.</summary>
    public static CodedMessage? FindEventSince(
        HistoryLedger history, ulong confirmedId, IReadOnlySet<ulong> workerIds, long revision)
    {
        var found = history.Entries.Find(
            entry => entry.Revision > revision && MayAffectCopies(entry) && workerIds.Contains(entry.WorkerId));
        if (found is not null)
        {
            return MessageCode.ConfirmedWorkerChanged.With(confirmedId, found.Text);
        }

        return ReachesBackTo(history, revision) ? null : MessageCode.ConfirmedWorkerUnknown.With(confirmedId);
    }

    private static MoveCause? ToCause(MessageCode? code) => code switch
    {
        MessageCode.PlanReplicasWanted => MoveCause.MissingReplica,
        MessageCode.DeciderDraining => MoveCause.Drain,
        MessageCode.PlanLack => MoveCause.Rule,
        MessageCode.PlanFullDisk => MoveCause.FullDisk,
        _ => null,
    };
}
