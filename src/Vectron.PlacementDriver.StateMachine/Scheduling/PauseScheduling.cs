using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>Pauses a kind of scheduling until it is resumed. Pausing the same kind again replaces the reason.</summary>
public sealed record PauseScheduling(SchedulingKind Kind, string Reason) : Command
{
    /// <inheritdoc/>
    public override string? Validate() =>
        Enum.IsDefined(Kind) ? TextRule.Validate("pause reason", Reason) : "kind of scheduling is unknown";

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        Kind == SchedulingKind.CopyRepair ? Level13.CopyRepairs : FeatureLevels.First;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var reason = CodedMessage.FromText(Reason);
        var existing = draft.Pauses.FirstOrDefault(pause => pause.Kind == Kind);
        if (existing is not null && existing.Reason.Equals(reason))
        {
            return CommandOutcome.Accepted();
        }

        var sinceUnixMs = existing?.SinceUnixMs ?? draft.ClockUnixMs;
        var pause = new SchedulingPause(Kind, sinceUnixMs, reason);
        var otherPauses = draft.Pauses.Where(other => other.Kind != Kind);
        draft.SetPauses([.. otherPauses.Append(pause).OrderBy(entry => entry.Kind)]);

        var kindName = SchedulingKindName.Of(Kind);
        var message = Reason.Length == 0
            ? MessageCode.SchedulingPaused.With(kindName)
            : MessageCode.SchedulingPausedBecause.With(kindName, Reason);
        draft.AddHistoryEntry(HistorySubject.Scheduling, message);
        return CommandOutcome.Accepted();
    }
}
