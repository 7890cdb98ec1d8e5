using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>
/// The first command of a cluster. Sets its identity and initial settings. Rejected with
/// <see cref="RejectionReason.AlreadyExists"/> if the cluster is already initialized.
/// </summary>
public sealed record InitializeCluster(ClusterIdentity Identity, ClusterSettings Settings) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Identity.Number == 0)
        {
            return "cluster id 0 must be at least 1";
        }

        return TextRule.ValidateHex("cluster uid", Identity.Uid, digits: 32) ?? SettingsRule.Validate(Settings);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Identity is { } identity)
        {
            return CommandOutcome.Rejected(
                RejectionReason.AlreadyExists,
                MessageCode.ClusterInitializedBefore.With(identity.Number, identity.Uid));
        }

        draft.SetCluster(Identity, NewVoterLimit.WithDefault(draft, Settings));
        return CommandOutcome.Accepted(Identity.Number);
    }
}
