using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Explains why no balancing move is planned, using the rules of <see cref="RebalancePlanner"/>.</summary>
public static class BalanceExplainer
{
    private const int MaxExplainedPools = 3;

    // A guess for when FindObstacle finds no obstacle for any shard.
    private const string FallbackObstacle =
        "the best target is busy with other moves, "
        + "or a move would put a shard's replicas in fewer zones, racks or hosts";

    /// <summary>Returns the explanation for the given state.</summary>
    public static string Explain(PlacementSnapshot snapshot)
    {
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: true);
        var pools = planning.Health.Pools;
        if (pools.Length == 1)
        {
            return Explain(planning, pools[0]);
        }

        var unevenFirst = pools.OrderBy(pool => FindFullestSource(planning.GetCandidates(pool)) is null);
        var explained = unevenFirst.Take(MaxExplainedPools).Select(pool => Explain(planning, pool));
        var rest = pools.Length - MaxExplainedPools;
        return string.Join("; ", explained) + (rest > 0 ? $"; and {Plural.Of(rest, "other pool")}" : "");
    }

    /// <summary>Returns the explanation for one pool.</summary>
    internal static string Explain(MovePlanning planning, Pool pool) => planning.Health.Pools.Length == 1
        ? FindReason(planning, pool)
        : $"in pool '{pool.Name}', {FindReason(planning, pool)}";

    private static string FindReason(MovePlanning planning, Pool pool)
    {
        var (snapshot, candidates) = (planning.Snapshot, planning.GetCandidates(pool));
        if (candidates.Count < 2)
        {
            var count = candidates.Count == 1 ? "is only one" : "are none";
            var shortage = $"balancing needs at least two eligible workers, but there {count}";
            return AppendIneligible(shortage, planning, pool);
        }

        var changed = pool.Workers.FirstOrDefault(worker => WorkerChange.AreMovesOnHold(snapshot, worker));
        if (changed is { LastChange: { } change })
        {
            var holdEnd = Wording.FormatTime(change.GetHoldEndUnixMs(snapshot));
            return InvariantText.Of(
                $"worker {changed.Id} has just changed its location or size, so balancing waits until {holdEnd}");
        }

        // Find the move that would help most: from the fullest worker to the emptiest.
        var target = candidates.LeastLoaded;
        var source = FindFullestSource(candidates);
        if (source is null)
        {
            // No move would make the counts more even.
            var balance = AppendIneligible(DescribeBalance(candidates), planning, pool);
            return DescribeLopsidedCollection(planning, pool) is { } lopsided ? $"{balance}; {lopsided}" : balance;
        }

        var imbalance = InvariantText.Of($"worker {source.Id} holds {source.ReplicaCount} replicas")
            + InvariantText.Of($" and worker {target.Id} holds {target.ReplicaCount}");
        var obstacle = planning.MustStopBalancing
            ? DescribeBalancingLimit(planning)
            : DescribeFirstObstacle(planning, source, target);
        return $"{imbalance}, but no replica can move: {obstacle}";
    }

    // Finds the fullest worker that should give a replica to the emptiest one.
    private static Candidate? FindFullestSource(CandidatePool pool) =>
        pool.All.Where(candidate => candidate.CanOffloadTo(pool.LeastLoaded)).Max(LoadComparer.Instance);

    private static string AppendIneligible(string text, MovePlanning planning, Pool pool)
    {
        var objectingDeciders = new List<IDecider>();
        foreach (var worker in planning.Snapshot.Workers.Values.Where(worker => worker.Pool == pool.Rules.Pool))
        {
            var request = new PlacementRequest(planning.Context, worker);
            if (DeciderChain.FindObjectingDecider(request) is { } decider)
            {
                objectingDeciders.Add(decider);
            }
        }

        if (objectingDeciders.Count == 0)
        {
            return text;
        }

        var countsByReason = objectingDeciders
            .GroupBy(decider => decider.Name, StringComparer.Ordinal)
            .Select(refusals => InvariantText.Of($"{refusals.Count()} {refusals.First().ShortReason}"));
        return $"{text} (not eligible: {string.Join(", ", countsByReason)})";
    }

    private static string DescribeBalance(CandidatePool pool)
    {
        var fewest = pool.All.Min(candidate => candidate.ReplicaCount);
        var most = pool.All.Max(candidate => candidate.ReplicaCount);
        var counts = fewest == most ? InvariantText.Of($"{most}") : InvariantText.Of($"{fewest} to {most}");
        var balanced = pool.HasUniformCapacity ? "balanced" : "balanced by capacity";
        return InvariantText.Of($"the replicas are {balanced}: {pool.Count} eligible workers hold {counts} each");
    }

    // Even if the totals are balanced, one worker may hold much more than its share of one collection.
    private static string? DescribeLopsidedCollection(MovePlanning planning, Pool pool)
    {
        var (collection, fullest, emptier) =
            CollectionSpreadChecker.FindLopsided(planning.Health, pool.Collections).FirstOrDefault();
        if (collection is null)
        {
            // No collection is lopsided.
            return null;
        }

        var problem = $"collection {QuotedText.Whole(collection.Name)} is lopsided, but no replica can move";
        var source = planning.GetCandidates(pool).Find(fullest.Id)!;
        var target = planning.GetCandidates(pool).Find(emptier.Id)!;
        return $"{problem}: {DescribeFirstObstacle(planning, source, target, collection.Name)}";
    }

    private static string DescribeBalancingLimit(MovePlanning planning) =>
        "half of max_moves is reserved for repairs and drains, and the rest is in use "
        + InvariantText.Of($"(moves in progress: {planning.Context.InFlight.Total})");

    private static string DescribeFirstObstacle(
        MovePlanning planning, Candidate source, Candidate target, string? onlyCollection = null)
    {
        var shards = WorkerCopies.GetShards(planning.Snapshot, source.Worker)
            .Where(shard => onlyCollection is null || shard.Collection == onlyCollection);

        // The shards that the target already holds come last, because it is obvious why they cannot move there.
        foreach (var shard in shards.OrderBy(shard => shard.IsHost(target.Id)))
        {
            if (FindObstacle(planning, shard, source, target) is { } obstacle)
            {
                return obstacle;
            }
        }

        return FallbackObstacle;
    }

    private static string? FindObstacle(MovePlanning planning, Shard shard, Candidate source, Candidate target)
    {
        var request = new PlacementRequest(planning.Context, target.Worker, shard, MoveKind.Rebalance, source.Id);
        var obstacle = MoveStartRule.FindObstacle(planning.Snapshot, shard)
            ?? MoveStartRule.ExplainIfNotIntact(planning.Snapshot, shard)
            ?? LeaderIndexRule.FindObstacle(planning.Snapshot, shard)
            ?? DeciderChain.FindObjectingDecider(request)?.Explain(request);
        if (obstacle is not null)
        {
            return obstacle.ToString();
        }

        var wasPlacedByHand = shard.PlacedByHand?.Contains(source.Id) == true;
        return wasPlacedByHand ? InvariantText.Of($"an operator placed shard {shard.Id} on worker {source.Id}") : null;
    }
}
