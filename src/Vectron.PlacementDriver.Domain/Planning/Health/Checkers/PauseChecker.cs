using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports paused scheduling, because operators can easily forget to resume it.</summary>
internal sealed class PauseChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Paused;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        foreach (var pause in context.Snapshot.Pauses)
        {
            var kind = SchedulingKindName.Of(pause.Kind);
            var reasonSuffix = pause.Reason.IsEmpty ? "" : ": " + pause.Reason;
            yield return new Violation(
                Severity.Warning,
                $"{kind} has been paused since {Wording.FormatTime(pause.SinceUnixMs)}{reasonSuffix}",
                $"when the reason no longer applies, run 'vectron-pd scheduling resume {kind}'");
        }
    }
}
