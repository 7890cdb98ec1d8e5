using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Pauses a kind of scheduling until it is resumed. Pausing the same kind again replaces the reason.</summary>
public sealed record PauseScheduling(SchedulingKind Kind, string Reason) : Command
{
    /// <inheritdoc/>
    public override string? Validate() =>
        Enum.IsDefined(Kind) ? TextRule.Validate("pause reason", Reason) : "kind of scheduling is unknown";

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var existing = draft.Pauses.FirstOrDefault(pause => pause.Kind == Kind);
        if (existing is not null && existing.Reason.Equals(CodedMessage.FromText(Reason)))
        {
            return CommandOutcome.Accepted();
        }

        var pause = new SchedulingPause(Kind, existing?.SinceUnixMs ?? draft.ClockUnixMs, CodedMessage.FromText(Reason));
        var otherPauses = draft.Pauses.Where(other => other.Kind != Kind);
        draft.SetPauses([.. otherPauses.Append(pause).OrderBy(entry => entry.Kind)]);
        draft.AddHistoryEntry(
            HistorySubject.Scheduling,
            Reason.Length == 0
                ? MessageCode.SchedulingPaused.With(SchedulingKindName.Of(Kind))
                : MessageCode.SchedulingPausedBecause.With(SchedulingKindName.Of(Kind), Reason));
        return CommandOutcome.Accepted();
    }
}
