using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health.Checkers;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why no balancing move is planned, using the rules of <see cref="RebalancePlanner"/>.</summary>
public static class BalanceExplainer
{
    /// <summary>Returns the explanation for the given state.</summary>
    public static string Explain(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: true);
        var pool = planning.Pool;
        if (pool.Count < 2)
        {
            var count = pool.Count == 1 ? "is only one" : "are none";
            return $"balancing needs at least two eligible workers, but there {count}{DescribeIneligible(planning)}";
        }

        var changed = snapshot.Workers.Values.FirstOrDefault(worker => WorkerChange.HoldsMoves(snapshot, worker));
        if (changed is { LastChange: { } change })
        {
            return InvariantText.Of($"worker {changed.Id} has just changed its location or size, so balancing waits until {Wording.FormatTime(change.GetHoldEndUnixMs(snapshot))}");
        }

        // A candidate's Load is its replica count. The source is the fullest worker that could give the target a
        // replica.
        var target = pool.LeastLoaded;
        var source = pool.All.Where(candidate => candidate.CanOffloadTo(target)).Max(LoadComparer.Instance);
        if (source is null)
        {
            var (minLoad, maxLoad) = (pool.All.Min(candidate => candidate.Load), pool.All.Max(candidate => candidate.Load));
            return InvariantText.Of($"the replicas are balanced{(pool.HasUniformCapacity ? "" : " by capacity")}: {pool.Count} eligible workers hold ")
                + (minLoad == maxLoad ? InvariantText.Of($"{maxLoad} each") : InvariantText.Of($"{minLoad} to {maxLoad} each"))
                + DescribeIneligible(planning)
                + DescribeLopsidedCollection(planning);
        }

        return InvariantText.Of($"worker {source.Id} holds {source.Load} replicas and worker {target.Id} holds {target.Load}, but no replica can move: ")
            + (planning.IsBalancingLimitReached
                ? InvariantText.Of($"half of max_moves is reserved for repairs and drains, and the rest is in use (moves in progress: {planning.Context.InFlight.Total})")
                : FindObstacle(planning, source, target));
    }

    private static string DescribeLopsidedCollection(MovePlanning planning)
    {
        var (collection, fullest, emptier) = CollectionSpreadChecker.FindLopsided(planning.Health).FirstOrDefault();
        if (collection is null)
        {
            return "";
        }

        var obstacle = planning.Snapshot.FeatureLevel < FeatureLevels.CollectionSpread
            ? "collections are balanced only after all driver nodes are upgraded"
            : FindObstacle(planning, planning.Pool.Find(fullest.Id)!, planning.Pool.Find(emptier.Id)!, collection.Name);
        return $"; collection {QuotedText.Of(collection.Name)} is lopsided, but no replica can move: {obstacle}";
    }

    private static string DescribeIneligible(MovePlanning planning)
    {
        string[] reasons =
        [
            .. planning.Snapshot.Workers.Values
                .Select(worker => DeciderChain.FindObjectingDecider(new PlacementRequest(planning.Context, worker)))
                .OfType<IDecider>()
                .GroupBy(decider => decider.Name, StringComparer.Ordinal)
                .Select(refusals => InvariantText.Of($"{refusals.Count()} {refusals.First().ShortReason}")),
        ];
        return reasons.Length == 0 ? "" : $" (not eligible: {string.Join(", ", reasons)})";
    }

    // Look first at shards that the target does not hold. The other shards obviously cannot move there.
    private static string FindObstacle(MovePlanning planning, Candidate source, Candidate target, string? collection = null) =>
        WorkerCopies.GetShards(planning.Snapshot, source.Worker)
            .Where(shard => collection is null || shard.Collection == collection)
            .OrderBy(shard => shard.IsHost(target.Id))
            .Select(shard => FindObstacle(planning, shard, source, target))
            .FirstOrDefault(obstacle => obstacle is not null)
        ?? "the best target is busy with other moves, or a move would put a shard's replicas in fewer zones or racks";

    private static string? FindObstacle(MovePlanning planning, Shard shard, Candidate source, Candidate target)
    {
        var request = new PlacementRequest(planning.Context, target.Worker, shard, MoveKind.Rebalance, source.Id);
        var obstacle = MoveStartRule.FindObstacle(planning.Snapshot, shard)
            ?? MoveStartRule.ExplainIfNotIntact(planning.Snapshot, shard)
            ?? DeciderChain.FindObjectingDecider(request)?.Explain(request);
        if (obstacle is not null)
        {
            return obstacle.ToString();
        }

        var wasPlacedByHand = shard.PlacedByHand?.Contains(source.Id) == true;
        return wasPlacedByHand ? InvariantText.Of($"an operator placed shard {shard.Id} on worker {source.Id}") : null;
    }
}
