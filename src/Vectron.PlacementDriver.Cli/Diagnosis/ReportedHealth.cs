using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Converts the driver's health findings about workers and shards for display. The CLI does not evaluate
/// health itself.
/// </summary>
internal static class ReportedHealth
{
    /// <summary>The status to show if the node reports no health.</summary>
    public const string UnknownStatus = "unknown";

    /// <summary>The message that explains why the status is <see cref="UnknownStatus"/>.</summary>
    public const string OldVersionProblem = "the node that answered runs a version that is too old to report the health of workers and shards";

    /// <summary>What to do about <see cref="OldVersionProblem"/>.</summary>
    public const string OldVersionRemedy = "ask an upgraded node with --address, or use the vectron-pd version that matches the old node";

    /// <summary>Converts the driver's findings.</summary>
    /// <param name="health">The reported health; null if the node's version is too old to report health.</param>
    public static IEnumerable<DoctorFinding> GetFindings(ClusterHealth? health) =>
        health?.Findings.Select(Convert) ?? [new DoctorFinding(DoctorSeverity.Warning, "health-unknown", OldVersionProblem, OldVersionRemedy)];

    private static DoctorFinding Convert(HealthFinding finding) =>
        new(finding.Severity == "warning" ? DoctorSeverity.Warning : DoctorSeverity.Error, finding.Check, finding.Problem, finding.Advice)
        {
            Outlook = finding.Outlook,
            ShardIds = [.. finding.ShardIds],
            WorkerIds = [.. finding.WorkerIds],
        };
}
