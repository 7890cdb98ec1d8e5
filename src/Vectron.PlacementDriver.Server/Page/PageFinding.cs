using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A <see cref="Finding"/>, as the web page shows it.</summary>
/// <param name="Check">The name of the health check that produced the finding.</param>
/// <param name="Severity">The name of the finding's severity.</param>
/// <param name="Degrades">Whether the finding makes the cluster count as degraded.</param>
/// <param name="Shards">The ids of the first few affected shards.</param>
/// <param name="Workers">The ids of the first few affected workers.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Outlook">What the driver is doing about the problem, or why it is waiting.</param>
/// <param name="Advice">What an operator can do.</param>
internal sealed record PageFinding(
    string Check, string Severity, bool Degrades, ImmutableArray<ulong> Shards, ImmutableArray<ulong> Workers, string Problem, string Outlook, string Advice)
{
    /// <summary>Describes a finding.</summary>
    public static PageFinding Of(Finding finding) => new(
        finding.CheckName, HealthNames.Of(finding.Severity), finding.DegradesCluster, finding.ShardIds, finding.WorkerIds, finding.Problem, finding.Outlook, finding.Advice);
}
