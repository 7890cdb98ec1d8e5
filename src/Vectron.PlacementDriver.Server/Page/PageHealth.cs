using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The health of the cluster, as the page shows it.</summary>
/// <param name="Status">The verdict: healthy, degraded or unavailable.</param>
/// <param name="ServesNoShard">Whether no shard has a live replica.</param>
/// <param name="Problems">The number of findings that degrade the cluster.</param>
/// <param name="Risks">The number of other findings.</param>
/// <param name="Findings">The most severe findings.</param>
/// <param name="Omitted">The number of findings that were left out of the list.</param>
/// <param name="Workers">The number of workers, by status.</param>
/// <param name="Shards">The number of shards, by status.</param>
/// <param name="Retiring">The number of shards that belong to deleted collections.</param>
/// <param name="Leaderless">The number of shards without a serving leader.</param>
/// <param name="Replicas">The total number of replicas, excluding those of retiring and forming shards.</param>
internal sealed record PageHealth(
    string Status,
    bool ServesNoShard,
    int Problems,
    int Risks,
    IReadOnlyList<PageFinding> Findings,
    int Omitted,
    IReadOnlyDictionary<string, int> Workers,
    IReadOnlyDictionary<string, int> Shards,
    int Retiring,
    int Leaderless,
    int Replicas)
{
    private const int MaxFindings = 30;

    /// <summary>Describes the cluster's health. Like <c>doctor</c>, it omits what a common cause covers.</summary>
    public static PageHealth Of(EvaluatedState state, ClusterHealth health)
    {
        var findingsWorstFirst = ClusterVerdict.GetFindings(health).Where(each => !each.HasCommonCause).ToList();
        var shownFindings = findingsWorstFirst.Take(MaxFindings).Select(PageFinding.Of).ToList();
        return new PageHealth(
            Status: health.Status,
            ServesNoShard: ClusterVerdict.ServesNoShard(health),
            Problems: findingsWorstFirst.Count(finding => finding.Degrades),
            Risks: findingsWorstFirst.Count(finding => !finding.Degrades),
            Findings: shownFindings,
            Omitted: findingsWorstFirst.Count - shownFindings.Count,
            Workers: health.Workers.ToDictionary(count => count.Status, count => count.Count),
            Shards: health.Shards.ToDictionary(count => count.Status, count => count.Count),
            Retiring: state.Summary.RetiringShardCount,
            Leaderless: state.Report.LeaderlessShardCount,
            Replicas: state.Summary.ReplicaCount);
    }
}
