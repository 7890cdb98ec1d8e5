using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports paused scheduling, because operators can easily forget to resume it.</summary>
internal sealed class PauseChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Paused;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var pauses = context.Snapshot.Pauses;
        foreach (var pause in pauses)
        {
            var kind = SchedulingKindName.Of(pause.Kind);
            var reasonSuffix = pause.Reason.IsEmpty ? "" : ": " + pause.Reason;
            var violation = new Violation(
                Severity.Warning,
                $"{kind} has been paused since {Wording.FormatTime(pause.SinceUnixMs)}{reasonSuffix}",
                "when the reason no longer applies, run " + ShellCommand.Of("scheduling resume", kind));

            // Scripts and metrics rely on a finding for each kind, but an import pauses all kinds for one reason.
            var alike = pauses.Where(other => other.Reason.ToString() == pause.Reason.ToString()).ToArray();
            if (alike.Length == 1)
            {
                yield return violation;
                continue;
            }

            var kinds = Array.ConvertAll(alike, other => SchedulingKindName.Of(other.Kind));
            var since = Wording.FormatTime(alike.Max(other => other.SinceUnixMs));
            yield return violation with
            {
                GroupProblem = $"{string.Join(", ", kinds[..^1])} and {kinds[^1]} have been paused since {since}"
                    + reasonSuffix,
                GroupStep = AdviseResuming(alike, pauses.Length),
            };
        }
    }

    // 'resume all' would also end the pauses that have another reason.
    private static AdviceText AdviseResuming(SchedulingPause[] alike, int pauseCount)
    {
        // 'pause all' needs no pause of copy repairs, because that of repairs covers them.
        var kindCount = alike.Count(pause => pause.Kind != SchedulingKind.CopyRepair) + 1;
        return kindCount == SchedulingKindName.All.Length && alike.Length == pauseCount
            ? "when the reason no longer applies, run " + ShellCommand.Of("scheduling resume all")
            : "when the reason no longer applies, run " + ShellCommand.Template("scheduling resume KIND")
                + " for each";
    }
}
