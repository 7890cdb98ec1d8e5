using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// Selects the health findings that explain why replicas move or stay. These findings are listed at the end of
/// plans and progress reports.
/// </summary>
internal static class MoveFindings
{
    /// <summary>Describes each relevant finding in one line.</summary>
    /// <returns>The lines, and whether any finding calls for a move.</returns>
    public static (string[] Lines, bool NeedsMoves) Describe(PlacementSnapshot snapshot)
    {
        var findings = HealthReport.Of(snapshot, checker => checker.FixedBy is not null || checker.CanBlockMoves).Findings;
        return (
            [.. findings.Select(finding => $"{Wording.ToSentence(finding.Problem)} {finding.Outlook}".TrimEnd())],
            findings.Any(finding => finding.Outlook.Length > 0));
    }
}
