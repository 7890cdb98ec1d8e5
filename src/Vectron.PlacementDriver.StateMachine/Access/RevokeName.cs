using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>
/// Refuses all certificates and tokens of a name until <see cref="AdmitName"/>; at level 12, those issued so far.
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the list is full.
/// </summary>
/// <param name="Name">See <see cref="Revocation.Name"/>.</param>
/// <param name="IssuedUpToUnixMs">
/// The time of the request. It is not taken from the cluster clock, which can stay ahead of the issuers' clocks.
/// </param>
public sealed record RevokeName(string Name, long IssuedUpToUnixMs) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.ValidateRequired("name", Name, RevocationList.MaxNameBytes);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level12.Revocations;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Name.Length;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var blocks = draft.FeatureLevel >= Level13.LastingRevocations;
        var earlier = RevocationList.Find(draft.Revocations, Name);
        if (earlier is not null && earlier.IssuedUpToUnixMs >= IssuedUpToUnixMs && earlier.IsBlocked == blocks)
        {
            return CommandOutcome.Accepted();
        }

        var limit = RevocationList.GetLimit(draft.FeatureLevel);
        if (earlier is null && draft.Revocations?.Length >= limit)
        {
            var message = MessageCode.TooManyRevocations.With(limit);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
        }

        var issuedUpToUnixMs = Math.Max(IssuedUpToUnixMs, earlier?.IssuedUpToUnixMs ?? IssuedUpToUnixMs);
        draft.Put(new Revocation(Name, issuedUpToUnixMs, draft.ClockUnixMs)
        {
            BlockedUnixMs = blocks ? earlier?.DateNextDecision(draft.ClockUnixMs) ?? draft.ClockUnixMs : null,
        });
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.NameRevoked.With(Name));
        return CommandOutcome.Accepted();
    }
}
