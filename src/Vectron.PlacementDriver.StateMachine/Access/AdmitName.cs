using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>
/// Lets in the credentials that a revoked name gets from now on. Has no effect if those are let in already. Rejected
/// with <see cref="RejectionReason.NotFound"/> if the list has no entry with exactly this name.
/// </summary>
/// <param name="Name">See <see cref="Revocation.Name"/>.</param>
/// <param name="IssuedUpToUnixMs">See <see cref="RevokeName.IssuedUpToUnixMs"/>.</param>
public sealed record AdmitName(string Name, long IssuedUpToUnixMs) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.ValidateRequired("name", Name, RevocationList.MaxNameBytes);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.LastingRevocations;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Name.Length;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (RevocationList.Find(draft.Revocations, Name) is not { } entry)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.NameNotRevoked.With(Name));
        }

        // A repetition must not refuse what was issued since the first admission.
        if (!entry.IsBlocked)
        {
            return CommandOutcome.Accepted();
        }

        draft.Put(entry with
        {
            IssuedUpToUnixMs = Math.Max(entry.IssuedUpToUnixMs, IssuedUpToUnixMs),
            AdmittedUnixMs = entry.DateNextDecision(draft.ClockUnixMs),
            BackupFile = null,
        });
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.NameAdmitted.With(Name));
        return CommandOutcome.Accepted();
    }
}
