using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Abandons a restore in progress and discards its parts, which leaves the cluster empty again. Rejected with
/// <see cref="RejectionReason.FailedPrecondition"/> if that restore is not in progress, and with
/// <see cref="RejectionReason.Outdated"/> if more parts have arrived in the meantime.
/// </summary>
/// <param name="RestoreId">The id that <see cref="BeginRestore"/> returned.</param>
/// <param name="Parts">The number of parts that had arrived when the command was created.</param>
/// <param name="Reason">The reason, for the history; may be empty.</param>
public sealed record AbandonRestore(ulong RestoreId, int Parts, string Reason) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.Validate("reason", Reason);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (RestoreRule.RejectUnlessInProgress(draft.IncomingBackup, RestoreId) is { } refusal)
        {
            return refusal;
        }

        if (draft.IncomingBackup!.Parts.Length != Parts)
        {
            // More parts have arrived since this command was created, so the restore is still making progress.
            return CommandOutcome.Rejected(
                RejectionReason.Outdated,
                MessageCode.RestoreWentOn.With(RestoreId, draft.IncomingBackup.Parts.Length));
        }

        draft.AbandonRestore();
        var message = Reason.Length == 0
            ? MessageCode.RestoreGivenUp.With()
            : MessageCode.RestoreGivenUpBecause.With(Reason);
        draft.AddHistoryEntry(HistorySubject.Cluster, message);
        return CommandOutcome.Accepted();
    }
}
