using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why balancing moves nothing, using the same rules as <see cref="RebalancePlanner"/>.</summary>
public static class BalanceSentences
{
    /// <summary>Explains why no balancing move is planned for the given state.</summary>
    public static string Of(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, isLimited: true);
        var pool = planning.Pool;
        if (pool.Count < 2)
        {
            return $"balancing needs two eligible workers, and there {(pool.Count == 1 ? "is one" : "are none")}{DescribeIneligible(planning)}";
        }

        var target = pool.LeastLoaded;
        if (pool.All.Where(candidate => candidate.CanOffloadTo(target)).Max(LoadOrder.Instance) is not { } donor)
        {
            var (fewest, most) = (pool.All.Min(candidate => candidate.Load), pool.All.Max(candidate => candidate.Load));
            return Sentence.Of($"the replicas are balanced{(pool.IsUniform ? "" : " by capacity")}: {pool.Count} eligible workers hold ")
                + (fewest == most ? Sentence.Of($"{most} each") : Sentence.Of($"{fewest} to {most} each"))
                + DescribeIneligible(planning);
        }

        return Sentence.Of($"worker {donor.Id} holds {donor.Load} replicas and worker {target.Id} holds {target.Load}, but none can move: ")
            + (planning.IsBalancingLimitReached
                ? Sentence.Of($"{planning.Context.InFlight.Total} moves are in progress, and half of max_moves is reserved for repairs and drains")
                : FindObstacle(planning, donor, target));
    }

    private static string DescribeIneligible(MovePlanning planning)
    {
        string[] reasons =
        [
            .. planning.Snapshot.Workers.Values
                .Select(worker => DeciderChain.FindRefusal(new PlacementQuestion(planning.Context, worker)))
                .OfType<IDecider>()
                .GroupBy(decider => decider.Name, StringComparer.Ordinal)
                .Select(refused => Sentence.Of($"{refused.Count()} {refused.First().Short}")),
        ];
        return reasons.Length == 0 ? "" : $" (not eligible: {string.Join(", ", reasons)})";
    }

    // Look first at shards that the target does not hold. The other shards obviously cannot move there.
    private static string FindObstacle(MovePlanning planning, Candidate donor, Candidate target) =>
        WorkerCopies.ShardsOf(planning.Snapshot, donor.Worker)
            .OrderBy(shard => shard.IsHost(target.Id))
            .Select(shard => FindObstacle(planning, shard, donor, target))
            .FirstOrDefault(obstacle => obstacle is not null)
        ?? "the best target is busy with other moves, or a move would spread a shard's replicas less widely";

    private static string? FindObstacle(MovePlanning planning, Shard shard, Candidate donor, Candidate target)
    {
        var question = new PlacementQuestion(planning.Context, target.Worker, shard, MoveKind.Rebalance, donor.Id);
        return MoveStartRule.FindObstacle(planning.Snapshot, shard)
            ?? MoveStartRule.ExplainIfNotIntact(planning.Snapshot, shard)
            ?? DeciderChain.FindRefusal(question)?.Explain(question);
    }
}
