using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>
/// Shortens a summary of findings. The driver reports one finding for each paused kind of scheduling, which scripts
/// and metrics rely on. But an import pauses all kinds for one reason.
/// </summary>
internal static partial class RepeatedPauses
{
    /// <summary>The number of kinds of scheduling.</summary>
    public const int KindCount = 6;

    /// <summary>Joins the pauses that have the same reason. All other findings stay as they are.</summary>
    public static List<HealthFinding> Join(IReadOnlyList<HealthFinding> findings)
    {
        var joined = findings.ToList();
        var pauses = findings.Where(finding => finding.Check == "paused" && PauseText().IsMatch(finding.Problem));
        foreach (var group in pauses.GroupBy(pause => GetPart(pause, "reason")).Where(each => each.Count() > 1))
        {
            joined[joined.IndexOf(group.First())] = Summarize([.. group], reason: group.Key);
            joined.RemoveAll(group.Contains);
        }

        return joined;
    }

    private static HealthFinding Summarize(HealthFinding[] pauses, string reason)
    {
        var kinds = Array.ConvertAll(pauses, pause => GetPart(pause, "kind"));
        var latestTime = pauses.Select(pause => GetPart(pause, "time")).Max(StringComparer.Ordinal);

        // 'resume all' would also end the pauses that have another reason.
        var command = kinds.Length == KindCount
            ? "'vectron-pd scheduling resume all'"
            : "'vectron-pd scheduling resume KIND' for each";
        var subject = $"{string.Join(", ", kinds[..^1])} and {kinds[^1]}";
        return new HealthFinding(pauses[0])
        {
            Problem = $"{subject} have been paused since {latestTime}{reason}",
            Advice = $"when the reason no longer applies, run {command}",
        };
    }

    private static string GetPart(HealthFinding pause, string name) =>
        PauseText().Match(pause.Problem).Groups[name].Value;

    [GeneratedRegex(@"^(?<kind>\S+) has been paused since (?<time>.+?)(?<reason>: .*)?$")]
    private static partial Regex PauseText();
}
