using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports paused scheduling, because operators can easily forget to resume it.</summary>
internal sealed class PauseChecker : ClusterChecker
{
    public override string Name => "paused";

    public override IEnumerable<Violation> Check(HealthContext context) => context.Snapshot.Pauses.Select(pause => new Violation(
        Severity.Warning,
        $"{SchedulingKindName.Of(pause.Kind)} has been paused since {Wording.FormatTime(pause.SinceUnixMs)}{(pause.Reason.IsEmpty ? "" : ": " + pause.Reason)}",
        $"when the reason no longer applies, run 'vectron-pd scheduling resume {SchedulingKindName.Of(pause.Kind)}'"));
}
