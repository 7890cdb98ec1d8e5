using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// The findings that explain why replicas move or stay. Plans and progress reports end with these findings.
/// </summary>
internal static class ClusterNotes
{
    /// <summary>Describes these findings, one line each.</summary>
    /// <returns>The lines, and whether any finding calls for a move.</returns>
    public static (string[] Lines, bool NeedsMoves) Of(PlacementSnapshot snapshot)
    {
        var findings = HealthReport.Of(snapshot, checker => checker.FixedBy is not null || checker.BlocksMoves).Findings;
        return (
            [.. findings.Select(finding => $"{Wording.AsSentence(finding.Problem)} {finding.Outlook}".TrimEnd())],
            findings.Any(finding => finding.Outlook.Length > 0));
    }
}
