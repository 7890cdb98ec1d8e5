using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The health of the cluster, as the page shows it.</summary>
/// <param name="Findings">The most severe findings.</param>
/// <param name="Omitted">The number of findings that were left out of the list.</param>
/// <param name="Workers">The number of workers, by status.</param>
/// <param name="Shards">The number of shards, by status.</param>
/// <param name="Retiring">The number of shards that belong to deleted collections.</param>
/// <param name="Leaderless">The number of shards without a serving leader.</param>
/// <param name="Replicas">The total number of replicas, excluding those of retiring and forming shards.</param>
internal sealed record PageHealth(
    IReadOnlyList<PageFinding> Findings,
    int Omitted,
    IReadOnlyDictionary<string, int> Workers,
    IReadOnlyDictionary<string, int> Shards,
    int Retiring,
    int Leaderless,
    int Replicas)
{
    private const int MaxFindings = 30;

    /// <summary>Describes the cluster's health in the given state.</summary>
    public static PageHealth Of(EvaluatedState state) => new(
        [.. state.Report.Findings.Take(MaxFindings).Select(PageFinding.Of)],
        Math.Max(0, state.Report.Findings.Length - MaxFindings),
        Enum.GetValues<WorkerHealth>().ToDictionary(HealthNames.Of, state.Report.CountOf),
        Enum.GetValues<ShardHealth>().ToDictionary(HealthNames.Of, state.Report.CountOf),
        state.Summary.RetiringShardCount,
        state.Report.LeaderlessShardCount,
        state.Summary.ReplicaCount);
}
