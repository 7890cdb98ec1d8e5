using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// Freezes the cluster because an operator has declared that its state may be outdated. Has no effect if the
/// cluster is already frozen.
/// </summary>
/// <param name="Reason">The operator's comment, for the history; may be empty.</param>
public sealed record DeclareRestore(string Reason) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.Validate("reason", Reason);

    /// <summary>The reason why a restored cluster is frozen.</summary>
    internal static CodedMessage CreateFreezeReason(string reason) => reason.Length == 0
        ? MessageCode.RestoredFromBackup.With()
        : MessageCode.RestoredFromBackupBecause.With(reason);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is null)
        {
            var freeze = new ClusterFreeze
            {
                SinceUnixMs = draft.ClockUnixMs,
                Reason = draft.ToStoredForm(Describe(draft.FeatureLevel)),
            };
            draft.SetFreeze(freeze);
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.ClusterFrozen.With(freeze.Reason));
        }

        return CommandOutcome.Accepted();
    }

    private CodedMessage Describe(int featureLevel)
    {
        if (featureLevel < Level9.DeclaredFreezes)
        {
            return CreateFreezeReason(Reason);
        }

        return Reason.Length == 0 ? MessageCode.FreezeDeclared.With() : MessageCode.FreezeDeclaredBecause.With(Reason);
    }
}
