using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Converts a health report to messages.</summary>
internal static class HealthDescription
{
    /// <summary>The health of the cluster. The report caps its findings, so the message stays far below 4 MiB.</summary>
    public static ClusterHealth Of(HealthReport report) => new()
    {
        Degraded = report.IsDegraded,
        Workers = { Enum.GetValues<WorkerHealth>().Select(health => new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) }) },
        Shards = { Enum.GetValues<ShardHealth>().Select(health => new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) }) },
        Findings = { report.Findings.Select(Of) },
    };

    /// <summary>The health of one shard.</summary>
    public static ShardHealthView Of(EvaluatedState state, Shard shard)
    {
        var tally = ShardTally.Of(state.Snapshot, shard);
        return new ShardHealthView
        {
            Status = StatusOf(tally),
            CountedReplicas = tally.Counted,
            UnderReplicated = shard is { Retiring: false, IsForming: false } && tally.Health != ShardHealth.Full,
            HasLeader = tally.HasLeader,
            Problems = { state.Report.ProblemsOf(shard.Id) },
        };
    }

    /// <summary>
    /// The name of a shard's health status. The report skips shards that serve no requests, so those shards have
    /// separate status names.
    /// </summary>
    public static string StatusOf(ShardTally tally) => tally.Shard switch
    {
        { Retiring: true } => "retiring",
        { IsForming: true } => "forming",
        _ => HealthNames.Of(tally.Health),
    };

    private static HealthFinding Of(Finding finding) => new()
    {
        Check = finding.Check,
        Severity = HealthNames.Of(finding.Severity),
        Degrades = finding.Degrades,
        Count = finding.Count,
        ShardIds = { finding.ShardIds },
        WorkerIds = { finding.WorkerIds },
        Problem = finding.Problem,
        Outlook = finding.Outlook,
        Advice = finding.Advice,
    };
}
