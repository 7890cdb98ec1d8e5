using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Starts to restore a backup into a new cluster; the backup then arrives in parts. Replaces any restore in progress.
/// The outcome is the restore's id. Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the cluster is
/// not new: see <see cref="RestoreRule.FindObstacle(PlacementSnapshot)"/>.
/// </summary>
/// <remarks>This freezes the cluster, so that no ids are assigned during the restore.</remarks>
/// <param name="Reason">The operator's comment, for the history; may be empty.</param>
public sealed record BeginRestore(string Reason) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.Validate("reason", Reason);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (RestoreRule.FindObstacleToRealRestore(draft) is { } obstacle)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, obstacle);
        }

        var id = draft.BeginRestore(Reason);
        if (draft.Freeze is null)
        {
            draft.SetFreeze(new ClusterFreeze
            {
                SinceUnixMs = draft.ClockUnixMs,
                Reason = draft.ToStoredForm(MessageCode.BackupBeingRestored.With()),
                IsForRestore = draft.FeatureLevel >= Level13.DecidingFields ? true : null,
            });
        }

        var message = Reason.Length == 0
            ? MessageCode.BackupBeingRestored.With()
            : MessageCode.BackupBeingRestoredBecause.With(Reason);
        draft.AddHistoryEntry(HistorySubject.Cluster, message);
        return CommandOutcome.Accepted(id);
    }
}
