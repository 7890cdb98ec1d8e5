using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A <see cref="HealthFinding"/>, as the web page shows it.</summary>
/// <param name="Check">The name of the health check that produced the finding.</param>
/// <param name="Severity">The name of the finding's severity.</param>
/// <param name="Degrades">Whether the finding makes the cluster count as degraded.</param>
/// <param name="Shards">The ids of the first few affected shards.</param>
/// <param name="Workers">The ids of the first few affected workers.</param>
/// <param name="Nodes">The ids of the affected nodes.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Outlook">What the driver is doing about the problem, or why it is waiting.</param>
/// <param name="Advice">What an operator can do.</param>
/// <param name="Commands">The commands that its texts name. Only these can be copied.</param>
internal sealed record PageFinding(
    string Check,
    string Severity,
    bool Degrades,
    IReadOnlyList<ulong> Shards,
    IReadOnlyList<ulong> Workers,
    IReadOnlyList<ulong> Nodes,
    string Problem,
    string Outlook,
    string Advice,
    IReadOnlyList<string> Commands)
{
    /// <summary>Describes a finding.</summary>
    public static PageFinding Of(HealthFinding finding) => new(
        finding.Check, finding.Severity, finding.Degrades, finding.ShardIds, finding.WorkerIds, finding.NodeIds,
        finding.Problem, finding.Outlook, finding.Advice, [.. finding.Commands.Union(finding.OtherCommands)]);
}
