using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>A summary of the cluster, as shown by the <c>status</c> command.</summary>
/// <remarks>
/// <see cref="Problems"/> is only for JSON. It has the texts of those <see cref="Findings"/> that degrade the cluster.
/// </remarks>
internal sealed record StatusReport(
    ulong ClusterNumber,
    string ClusterUid,
    string Health,
    ImmutableArray<string> Problems,
    ulong LeaderNodeId,
    long Term,
    int Nodes,
    int NodesAnswering,
    long Revision,
    long Index,
    ulong AssignmentsEpoch,
    long Workers,
    long HealthyWorkers,
    long Collections,
    long Shards,
    long LeaderlessShards,
    long UnderReplicatedShards,
    long RetiringShards,
    uint FeatureLevel) : Report
{
    private const int MaxFindingsShown = 10;

    /// <summary>All problems, plus risks that do not degrade the cluster. The severities match those of <c>doctor</c>.</summary>
    public ImmutableArray<StatusFinding> Findings { get; init; } = [];

    /// <summary>The number of workers in each health status, healthiest first.</summary>
    public ImmutableArray<StatusCount> WorkerHealth { get; init; } = [];

    /// <summary>The number of shards in each health status, healthiest first.</summary>
    public ImmutableArray<StatusCount> ShardHealth { get; init; } = [];

    /// <summary>What the loss of each zone would stop now; empty unless there are several zones.</summary>
    public ImmutableArray<StatusZone> Zones { get; init; } = [];

    /// <summary>
    /// Whether the cluster has shards, but none of them has a live replica. JSON then has the health "degraded", while
    /// the text for people calls it an outage.
    /// </summary>
    public bool ServesNoShard { get; init; }

    /// <summary>The vectors of the shards whose size is known; null if there are no such shards.</summary>
    public long? Vectors { get; init; }

    /// <summary>The size of those vectors; null if there are no such shards.</summary>
    public long? Bytes { get; init; }

    /// <summary>The number of shards that <see cref="Vectors"/> lacks.</summary>
    public long UnreportedShards { get; init; }

    /// <summary>The fullest disk of any worker; null if none reports its disk.</summary>
    public StatusDisk? FullestDisk { get; init; }

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Health == ClusterVerdict.Unavailable ? ExitCode.Unreachable : ExitCode.Done;

    private string HealthShownInText =>
        ServesNoShard ? $"[red]{ClusterVerdict.Outage}[/]" : $"[{HealthColor}]{Health}[/]";

    private string HealthColor => Health == ClusterVerdict.Healthy ? "green" : "yellow";

    private string LeaderText => LeaderNodeId == 0 ? "no leader" : $"node {LeaderNodeId} leads in term {Term}";

    /// <summary>Creates the report from a response.</summary>
    public static StatusReport Of(GetClusterStatusResponse status)
    {
        var members = status.GetMembers();
        var highestTerm = members.Select(node => node.Term).DefaultIfEmpty(0).Max();
        var findings = ClusterVerdict.GetFindings(status.Health)
            .Select(finding => new StatusFinding(finding.Severity, finding.Problem, finding.Degrades, finding.Check)
            {
                HasCommonCause = finding.HasCommonCause,
            })
            .ToImmutableArray();
        var problems = findings.Where(finding => finding.Degrades).Select(finding => finding.What);
        var sizes = status.Sizes;
        return new StatusReport(
            status.ClusterNumber,
            status.ClusterUid,
            status.Health.Status,
            [.. problems],
            status.LeaderNodeId,
            highestTerm,
            Nodes: members.Length,
            NodesAnswering: status.GetAnsweringMembers().Count(),
            status.Revision,
            status.AppliedIndex,
            status.AssignmentsEpoch,
            status.Counts.Workers,
            status.Counts.HealthyWorkers,
            status.Counts.Collections,
            status.Counts.Shards,
            status.Counts.LeaderlessShards,
            status.Counts.UnderReplicatedShards,
            status.Counts.RetiringShards,
            status.FeatureLevel)
        {
            Findings = findings,
            ServesNoShard = ClusterVerdict.ServesNoShard(status.Health),
            WorkerHealth = ToStatusCounts(status.Health.Workers),
            ShardHealth = ToStatusCounts(status.Health.Shards),
            Zones = [.. status.Health.Zones.Select(zone => new StatusZone(zone.Zone, zone.StoppedShards))],
            Vectors = sizes.HasVectors ? sizes.Vectors : null,
            Bytes = sizes.HasBytes ? sizes.Bytes : null,
            UnreportedShards = sizes.UnreportedShards,
            FullestDisk = sizes.FullestDiskWorkerId == 0
                ? null
                : new StatusDisk(sizes.FullestDiskWorkerId, sizes.FullestDiskMilliPercent / 1000.0),
        };
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.MarkupLineInterpolated($"cluster      {ClusterNumber} ({ClusterUid})");
        console.MarkupLine($"health       {HealthShownInText}");
        console.MarkupLineInterpolated($"nodes        {NodesAnswering} of {Nodes} answer, {LeaderText}");
        console.MarkupLineInterpolated($"workers      {Workers}{FormatBreakdown(WorkerHealth)}");
        console.MarkupLineInterpolated($"collections  {Collections}");
        console.MarkupLineInterpolated($"shards       {DescribeShards()}");
        RenderSizes(console);
        if (!Zones.IsEmpty)
        {
            var counts = string.Join(", ", Zones.Select(zone => $"{zone.Zone}: {zone.StoppedShards}"));
            console.MarkupLineInterpolated($"zones        shards that a zone's loss would stop now: {counts}");
        }

        console.MarkupLineInterpolated($"revision     {DescribeRevision()}");
        RenderFindings(console);
    }

    private string DescribeShards() =>
        $"{Shards}{FormatBreakdown(ShardHealth)}; {LeaderlessShards} without leader, "
        + $"{UnderReplicatedShards} with too few replicas, {RetiringShards} retiring";

    private void RenderSizes(IAnsiConsole console)
    {
        if (Display.FormatVectors(Vectors, Bytes) is { } total)
        {
            var gap = UnreportedShards > 0 ? $", without {Plural.Of(UnreportedShards, "shard")} of unknown size" : "";
            console.WriteLine($"vectors      {total}{gap}");
        }

        if (FullestDisk is { } disk)
        {
            console.WriteLine($"disks        the fullest is {(int)disk.Percent}% full, on worker {disk.WorkerId}");
        }
    }

    private string DescribeRevision() =>
        $"{Revision} at log index {Index}, assignments epoch {AssignmentsEpoch}, feature level {FeatureLevel}";

    private void RenderFindings(IAnsiConsole console)
    {
        var shown = Findings.Where(finding => !finding.HasCommonCause).ToArray();
        foreach (var finding in shown.Take(MaxFindingsShown))
        {
            var color = finding.Severity == "error" ? "red" : "yellow";
            console.MarkupLine($"[{color}]{Markup.Escape(finding.Severity),-12}[/] {Markup.Escape(finding.What)}");
        }

        if (!Findings.IsEmpty)
        {
            var hiddenCount = shown.Length - MaxFindingsShown;
            var remaining = hiddenCount > 0 ? $"the remaining findings ({hiddenCount} more), " : "";
            console.WriteLine($"For {remaining}details and advice, run 'vectron-pd doctor'.");
        }
    }

    private static string FormatBreakdown(ImmutableArray<StatusCount> counts)
    {
        var parts = counts.Where(count => count.Count > 0).Select(count => $"{count.Count} {count.Status}").ToArray();
        return parts.Length > 0 ? $" ({string.Join(", ", parts)})" : "";
    }

    private static ImmutableArray<StatusCount> ToStatusCounts(IEnumerable<HealthCount> counts) =>
        [.. counts.Select(count => new StatusCount(count.Status, count.Count))];

    /// <summary>One problem or risk.</summary>
    /// <param name="Severity">The severity, as in the <c>doctor</c> command.</param>
    /// <param name="What">A description of the problem or risk.</param>
    /// <param name="Degrades">Whether the finding causes the cluster to be reported as degraded.</param>
    /// <param name="Check">The name of the check, as in the <c>doctor</c> command.</param>
    internal sealed record StatusFinding(string Severity, string What, bool Degrades, string Check)
    {
        /// <summary>Whether another finding names the cause, so that only the JSON lists this one.</summary>
        internal bool HasCommonCause { get; init; }
    }

    /// <summary>A zone, and the number of shards that would lose their majority without it.</summary>
    internal sealed record StatusZone(string Zone, int StoppedShards);

    /// <summary>A worker, and how much of its disk is in use.</summary>
    internal sealed record StatusDisk(ulong WorkerId, double Percent);

    /// <summary>The number of workers or shards with one status.</summary>
    internal sealed record StatusCount(string Status, int Count);
}
