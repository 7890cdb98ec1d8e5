using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>
/// Revokes the certificates and tokens that a name has. A later command can revoke more of them, but never fewer.
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> if the list is full.
/// </summary>
/// <param name="Name">See <see cref="Revocation.Name"/>.</param>
/// <param name="IssuedUpToUnixMs">
/// The time of the request. It is not taken from the cluster clock, which can stay ahead of the issuers' clocks.
/// </param>
public sealed record RevokeName(string Name, long IssuedUpToUnixMs) : Command
{
    // Holds the longest role and the longest name.
    private const int MaxNameBytes = 300;

    /// <inheritdoc/>
    public override string? Validate() => TextRule.ValidateRequired("name", Name, MaxNameBytes);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => FeatureLevels.Revocations;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Name.Length;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var earlier = RevocationList.Find(draft.Revocations, Name);
        if (earlier is not null && earlier.IssuedUpToUnixMs >= IssuedUpToUnixMs)
        {
            return CommandOutcome.Accepted();
        }

        if (earlier is null && draft.Revocations is { Length: >= RevocationList.MaxNames })
        {
            var message = MessageCode.TooManyRevocations.With(RevocationList.MaxNames);
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
        }

        draft.Put(new Revocation(Name, IssuedUpToUnixMs, draft.ClockUnixMs));
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.NameRevoked.With(Name));
        return CommandOutcome.Accepted();
    }
}
