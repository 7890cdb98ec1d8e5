using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Shortcuts to the health report of a state.</summary>
internal static class Findings
{
    /// <summary>Returns the single finding of a check, or null if the check found nothing.</summary>
    public static Finding? FindingOf(this PlacementSnapshot state, string check) =>
        HealthReport.Of(state).Findings.SingleOrDefault(finding => finding.Check == check);

    /// <summary>The problems and the advice of all findings of a check, as one text.</summary>
    public static string TextOf(this PlacementSnapshot state, string check) => string.Join(
        '\n', HealthReport.Of(state).Findings.Where(finding => finding.Check == check).Select(finding => $"{finding.Problem}: {finding.Advice}"));
}
