using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The health of the cluster, as the page shows it.</summary>
/// <param name="Status">The verdict: healthy, degraded or unavailable.</param>
/// <param name="ServesNoShard">Whether no shard has a live replica.</param>
/// <param name="Problems">The number of causes that degrade the cluster.</param>
/// <param name="Risks">The number of other causes.</param>
/// <param name="Findings">The most severe findings, for the details of a worker.</param>
/// <param name="Causes">The first entries of the summary.</param>
/// <param name="Omitted">The number of causes that were left out of the list.</param>
/// <param name="Workers">The number of workers, by status.</param>
/// <param name="Shards">The number of shards, by status.</param>
/// <param name="Retiring">The number of shards that belong to deleted collections.</param>
/// <param name="Leaderless">The number of shards without a serving leader.</param>
/// <param name="Unwritable">The number of shards on which writes fail.</param>
/// <param name="Replicas">The total number of replicas, excluding those of retiring and forming shards.</param>
/// <param name="Zones">What the loss of each zone would stop.</param>
internal sealed record PageHealth(
    string Status,
    bool ServesNoShard,
    int Problems,
    int Risks,
    IReadOnlyList<PageFinding> Findings,
    IReadOnlyList<PageCause> Causes,
    int Omitted,
    IReadOnlyDictionary<string, int> Workers,
    IReadOnlyDictionary<string, int> Shards,
    int Retiring,
    int Leaderless,
    int Unwritable,
    int Replicas,
    IReadOnlyList<ZoneLoss> Zones)
{
    private const int MaxFindings = 30;

    /// <summary>Describes the cluster's health, with the summary that <c>doctor</c> prints.</summary>
    public static PageHealth Of(PageState page, ClusterHealth health)
    {
        var state = page.Source;
        var findingsWorstFirst = ClusterVerdict.GetFindings(health).Where(each => !each.HasCommonCause).ToList();
        var shownFindings = findingsWorstFirst.Take(MaxFindings).Select(PageFinding.Of).ToList();
        var summary = HealthSummary.Of(health);
        var shownCauses = summary.Take(MaxFindings).Select(PageCause.Of).ToList();
        return new PageHealth(
            Status: health.Status,
            ServesNoShard: ClusterVerdict.ServesNoShard(health),
            Problems: summary.Count(entry => entry.Degrades),
            Risks: summary.Count(entry => !entry.Degrades),
            Findings: shownFindings,
            Causes: shownCauses,
            Omitted: summary.Length - shownCauses.Count,
            Workers: health.Workers.ToDictionary(count => count.Status, count => count.Count),
            Shards: health.Shards.ToDictionary(count => count.Status, count => count.Count),
            Retiring: state.Summary.RetiringShardCount,
            Leaderless: state.Report.LeaderlessShardCount,
            Unwritable: page.UnwritableShardCount,
            Replicas: state.Summary.ReplicaCount,
            Zones: state.ZoneLosses);
    }
}
