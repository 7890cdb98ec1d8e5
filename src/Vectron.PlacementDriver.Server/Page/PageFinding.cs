using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A <see cref="Finding"/>, as the page shows it.</summary>
internal sealed record PageFinding(
    string Check, string Severity, bool Degrades, ImmutableArray<ulong> Shards, ImmutableArray<ulong> Workers, string Problem, string Outlook, string Advice)
{
    /// <summary>Describes a finding.</summary>
    public static PageFinding Of(Finding finding) => new(
        finding.Check, HealthNames.Of(finding.Severity), finding.Degrades, finding.ShardIds, finding.WorkerIds, finding.Problem, finding.Outlook, finding.Advice);
}
