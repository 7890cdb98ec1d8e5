using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>Ends the pause of a kind of scheduling; changes nothing if that kind is not paused.</summary>
public sealed record ResumeScheduling(SchedulingKind Kind) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Enum.IsDefined(Kind) ? null : "kind of scheduling is unknown";

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        Kind == SchedulingKind.CopyRepair ? Level13.CopyRepairs : FeatureLevels.First;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Pauses.Any(pause => pause.Kind == Kind))
        {
            draft.SetPauses([.. draft.Pauses.Where(other => other.Kind != Kind)]);
            draft.AddHistoryEntry(HistorySubject.Scheduling, MessageCode.SchedulingResumed.With(SchedulingKindName.Of(Kind)));
        }

        return CommandOutcome.Accepted();
    }
}
