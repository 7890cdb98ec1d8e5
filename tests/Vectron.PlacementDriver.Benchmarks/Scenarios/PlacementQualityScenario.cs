using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.PlacementQuality;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Counts the moves of seeded histories, and measures how evenly they leave each collection.</summary>
internal sealed class PlacementQualityScenario() : Scenario("placement-quality", "moves and spread in seeded histories of clusters")
{
    private const int SeedCount = 20;

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        foreach (var kind in Enum.GetValues<HistoryKind>())
        {
            var clusters = Enumerable.Range(1, SeedCount).Select(seed => SeededHistory.Play(kind, seed)).ToArray();
            var (moves, minimum) = (clusters.Sum(cluster => cluster.MoveCount), clusters.Sum(cluster => cluster.MinMoveCount));
            run.Record(new Figure($"{kind}: moves", [moves]) { Baseline = new Baseline("minimum", [minimum]), AtMost = 1.1 });
            run.Record(new Figure($"{kind}: largest excess of a collection on a worker", [clusters.Max(cluster => cluster.MaxExcess)], "replicas") { AtMost = 1 });
            run.ReportProgress(FormattableString.Invariant(
                $"{kind}: {moves} moves, minimum {minimum}, worst seed {clusters.Max(cluster => (double)cluster.MoveCount / cluster.MinMoveCount):F2} times its minimum"));
        }

        return Task.CompletedTask;
    }
}
