using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Converts a health report to protobuf messages.</summary>
internal static class HealthDescription
{
    /// <summary>
    /// Describes the health of the cluster. The report has a limited number of findings, so the message stays far below
    /// gRPC's 4 MiB limit.
    /// </summary>
    public static ClusterHealth Of(HealthReport report) => new()
    {
        Degraded = report.IsDegraded,
        Workers = { Enum.GetValues<WorkerHealth>().Select(health => new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) }) },
        Shards = { Enum.GetValues<ShardHealth>().Select(health => new HealthCount { Status = HealthNames.Of(health), Count = report.CountOf(health) }) },
        Findings = { report.Findings.Select(Of) },
    };

    /// <summary>Describes the health of one shard.</summary>
    public static ShardHealthView Of(EvaluatedState state, Shard shard)
    {
        var tally = ShardTally.Of(state.Snapshot, shard);
        return new ShardHealthView
        {
            Status = GetStatusName(tally),
            CountedReplicas = tally.UsableCount,
            UnderReplicated = shard is { Retiring: false, IsForming: false } && tally.Health != ShardHealth.Full,
            HasLeader = tally.HasLeader,
            Problems = { state.Report.DescribeShardProblems(shard.Id) },
            CleanScrubUnixMs = shard.Scrub?.CleanUnixMs ?? 0,
            IncompleteWorkerIds = { ShardContents.FindIncompleteWorkerIds(state.Snapshot, shard) },
        };
    }

    /// <summary>
    /// Returns the name of a shard's health status. Retiring and forming shards have their own status names, because
    /// they serve no requests and the health report skips them.
    /// </summary>
    public static string GetStatusName(ShardTally tally) => tally.Shard switch
    {
        { Retiring: true } => "retiring",
        { IsForming: true } => "forming",
        _ => HealthNames.Of(tally.Health),
    };

    private static HealthFinding Of(Finding finding) => new()
    {
        Check = finding.CheckName,
        Severity = HealthNames.Of(finding.Severity),
        Degrades = finding.DegradesCluster,
        Count = finding.Count,
        ShardIds = { finding.ShardIds },
        WorkerIds = { finding.WorkerIds },
        Problem = finding.Problem,
        Outlook = finding.Outlook,
        Advice = finding.Advice,
    };
}
