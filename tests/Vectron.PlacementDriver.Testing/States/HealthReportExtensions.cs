using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Extension methods that look up findings in a snapshot's health report.</summary>
internal static class HealthReportExtensions
{
    /// <summary>Returns the single finding of a check, or null if the check found nothing.</summary>
    public static Finding? GetFinding(this PlacementSnapshot state, string checkName) =>
        HealthReport.Of(state).Findings.SingleOrDefault(finding => finding.CheckName == checkName);

    /// <summary>Returns the problem and the advice of each finding of a check, one finding per line.</summary>
    public static string GetFindingsText(this PlacementSnapshot state, string checkName) => string.Join(
        '\n', HealthReport.Of(state).Findings.Where(finding => finding.CheckName == checkName).Select(finding => $"{finding.Problem}: {finding.Advice}"));
}
