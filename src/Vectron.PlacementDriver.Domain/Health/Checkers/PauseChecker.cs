using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports paused scheduling, which is easily forgotten.</summary>
internal sealed class PauseChecker : ClusterChecker
{
    public override string Name => "paused";

    public override IEnumerable<Violation> Check(HealthContext context) => context.Snapshot.Pauses.Select(pause => new Violation(
        Severity.Warning,
        $"{SchedulingName.Of(pause.Kind)} has been paused since {Wording.Time(pause.SinceUnixMs)}{(pause.Reason.IsEmpty ? "" : ": " + pause.Reason)}",
        $"when the reason no longer applies, run scheduling resume {SchedulingName.Of(pause.Kind)}"));
}
