using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>A summary of the cluster, as shown by the <c>status</c> command.</summary>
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
    private const string Healthy = "healthy";
    private const string Unavailable = "unavailable";
    private const string ErrorSeverity = "error";
    private const int MaxFindingsShown = 10;

    /// <summary>All problems, plus risks that do not degrade the cluster. The severities match those of <c>doctor</c>.</summary>
    public ImmutableArray<StatusFinding> Findings { get; init; } = [];

    /// <summary>
    /// The number of workers in each health status, healthiest first; empty if the node does not report health.
    /// </summary>
    public ImmutableArray<StatusCount> WorkerHealth { get; init; } = [];

    /// <summary>
    /// The number of shards in each health status, healthiest first; empty if the node does not report health.
    /// </summary>
    public ImmutableArray<StatusCount> ShardHealth { get; init; } = [];

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Health == Unavailable ? ExitCode.Unreachable : ExitCode.Done;

    private string LeaderText => LeaderNodeId == 0 ? "no leader" : $"node {LeaderNodeId} leads in term {Term}";

    /// <summary>Creates the report from a response.</summary>
    /// <param name="status">The response.</param>
    /// <param name="readFailure">
    /// Null if the response comes from a linearizable read. Otherwise, the error that made that read fail; the response
    /// then shows only one node's local state.
    /// </param>
    public static StatusReport Of(GetClusterStatusResponse status, string? readFailure = null)
    {
        var members = status.Nodes.Where(node => node.Member).ToArray();
        ImmutableArray<StatusFinding> findings = [.. GetFindings(status, members, readFailure)];
        ImmutableArray<string> problems = [.. findings.Where(finding => finding.Degrades).Select(finding => finding.What)];
        return new StatusReport(
            status.ClusterNumber,
            status.ClusterUid,
            readFailure is not null ? Unavailable
                : !problems.IsEmpty || status.Health is { Degraded: true } ? "degraded"
                : status.Health is null ? ReportedHealth.UnknownStatus
                : Healthy,
            problems,
            status.LeaderNodeId,
            members.Select(node => node.Term).DefaultIfEmpty().Max(),
            members.Length,
            members.Count(node => node.Problem.Length == 0),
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
            Math.Max(1, status.FeatureLevel)) // Nodes of the first release do not report a feature level.
        {
            Findings = findings,
            WorkerHealth = ToStatusCounts(status.Health?.Workers),
            ShardHealth = ToStatusCounts(status.Health?.Shards),
        };
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.MarkupLineInterpolated($"cluster      {ClusterNumber} ({ClusterUid})");
        console.MarkupLine($"health       [{(Health == Healthy ? "green" : "yellow")}]{Health}[/]");
        console.MarkupLineInterpolated($"nodes        {NodesAnswering} of {Nodes} answer, {LeaderText}");
        console.MarkupLineInterpolated($"workers      {Workers}{(WorkerHealth.IsEmpty ? $", {HealthyWorkers} sending heartbeats" : FormatBreakdown(WorkerHealth))}");
        console.MarkupLineInterpolated($"collections  {Collections}");
        console.MarkupLineInterpolated(
            $"shards       {Shards}{FormatBreakdown(ShardHealth)}; {LeaderlessShards} without leader, {UnderReplicatedShards} with too few replicas, {RetiringShards} retiring");
        console.MarkupLineInterpolated($"revision     {Revision} at log index {Index}, assignments epoch {AssignmentsEpoch}, feature level {FeatureLevel}");
        foreach (var finding in Findings.Take(MaxFindingsShown))
        {
            console.MarkupLine($"[{(finding.Severity == ErrorSeverity ? "red" : "yellow")}]{Markup.Escape(finding.Severity),-12}[/] {Markup.Escape(finding.What)}");
        }

        if (!WorkerHealth.IsEmpty && !Findings.IsEmpty)
        {
            console.WriteLine($"For {(Findings.Length > MaxFindingsShown ? $"the remaining findings ({Findings.Length - MaxFindingsShown} more), " : "")}details and advice, run 'vectron-pd doctor'.");
        }
    }

    private static string FormatBreakdown(ImmutableArray<StatusCount> counts) =>
        counts.Where(count => count.Count > 0).Select(count => $"{count.Count} {count.Status}").ToArray() is [_, ..] parts
            ? $" ({string.Join(", ", parts)})"
            : "";

    private static ImmutableArray<StatusCount> ToStatusCounts(IEnumerable<HealthCount>? counts) =>
        [.. (counts ?? []).Select(count => new StatusCount(count.Status, count.Count))];

    private static IEnumerable<StatusFinding> GetFindings(GetClusterStatusResponse status, NodeStatus[] members, string? readFailure)
    {
        if (readFailure is not null)
        {
            yield return new(ErrorSeverity, $"the cluster is not responding, so this report shows the local state of one node, which may be outdated: {readFailure}", Degrades: true);
        }

        // Only older nodes need this check. Newer nodes include the freeze in their health findings.
        if (status is { Health: null, Frozen.Length: > 0 })
        {
            yield return new(ErrorSeverity, $"the cluster is frozen, and nothing is placed, moved or removed: {status.Frozen}; run 'vectron-pd scheduling' for details", Degrades: true);
        }

        foreach (var node in members.Where(node => node.Problem.Length > 0 || node.WaitingFor.Length > 0))
        {
            yield return new(ErrorSeverity, $"node {node.NodeId} at {node.RaftAddress}: {(node.Problem.Length > 0 ? node.Problem : node.WaitingFor)}", Degrades: true);
        }

        if (status.Health is null)
        {
            yield return new("warning", $"{ReportedHealth.OldVersionProblem}: {ReportedHealth.OldVersionRemedy}", Degrades: false);
        }

        foreach (var finding in status.Health?.Findings ?? [])
        {
            yield return new(finding.Severity, finding.Problem, finding.Degrades);
        }
    }

    /// <summary>One problem or risk.</summary>
    /// <param name="Severity">The severity, as in the <c>doctor</c> command.</param>
    /// <param name="What">A description of the problem or risk.</param>
    /// <param name="Degrades">Whether the finding causes the cluster to be reported as degraded.</param>
    internal sealed record StatusFinding(string Severity, string What, bool Degrades);

    /// <summary>The number of workers or shards with one status.</summary>
    internal sealed record StatusCount(string Status, int Count);
}
