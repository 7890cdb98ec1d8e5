using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// Selects the health findings that explain why replicas move or stay. These findings are listed at the end of
/// plans and progress reports.
/// </summary>
internal static class MoveFindings
{
    /// <summary>What a forecast says if it stopped early.</summary>
    public const string PartialForecastNote = "The forecast stops here to limit its cost, so more moves may follow. 'vectron-pd doctor' lists the problems that call for them.";

    /// <summary>Describes each relevant finding in one line.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="isForecastPartial">Whether the forecast has used up its budget, so that the shards are not checked again.</param>
    /// <returns>The lines, and whether any finding calls for a move.</returns>
    public static (string[] Lines, bool NeedsMoves) Describe(PlacementSnapshot snapshot, bool isForecastPartial)
    {
        if (isForecastPartial)
        {
            return ([PartialForecastNote], true);
        }

        var findings = HealthReport.Of(snapshot, checker => checker.FixedBy is not null || checker.CanBlockMoves).Findings;
        return (
            [.. findings.Select(finding => $"{Wording.ToSentence(finding.Problem)} {finding.Outlook}".TrimEnd())],
            findings.Any(finding => finding.Outlook.Length > 0));
    }
}
