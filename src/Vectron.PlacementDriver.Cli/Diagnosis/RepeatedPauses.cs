using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Commands.Scheduling;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Shortens the text of <c>doctor</c>. The driver reports one finding for each paused kind of scheduling, which scripts
/// and metrics rely on. But an import pauses all kinds for one reason.
/// </summary>
internal static partial class RepeatedPauses
{
    /// <summary>Joins the pauses that have the same reason. All other findings stay as they are.</summary>
    public static List<DoctorFinding> Join(IReadOnlyList<DoctorFinding> findings)
    {
        var joined = findings.ToList();
        var pauses = findings.Where(finding => finding.Check == "paused" && PauseText().IsMatch(finding.What));
        foreach (var group in pauses.GroupBy(pause => GetPart(pause, "reason")).Where(each => each.Count() > 1))
        {
            joined[joined.IndexOf(group.First())] = Summarize([.. group], reason: group.Key);
            joined.RemoveAll(group.Contains);
        }

        return joined;
    }

    private static DoctorFinding Summarize(DoctorFinding[] pauses, string reason)
    {
        var kinds = Array.ConvertAll(pauses, pause => GetPart(pause, "kind"));
        var latestTime = pauses.Select(pause => GetPart(pause, "time")).Max(StringComparer.Ordinal);

        // 'resume all' would also end the pauses that have another reason.
        var command = kinds.Length == SchedulingCommand.Kinds.Count
            ? "'vectron-pd scheduling resume all'"
            : "'vectron-pd scheduling resume KIND' for each";
        return pauses[0] with
        {
            What = $"{string.Join(", ", kinds[..^1])} and {kinds[^1]} have been paused since {latestTime}{reason}",
            Remedy = $"when the reason no longer applies, run {command}",
        };
    }

    private static string GetPart(DoctorFinding pause, string name) => PauseText().Match(pause.What).Groups[name].Value;

    [GeneratedRegex(@"^(?<kind>\S+) has been paused since (?<time>.+?)(?<reason>: .*)?$")]
    private static partial Regex PauseText();
}
