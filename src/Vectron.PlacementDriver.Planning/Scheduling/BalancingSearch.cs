using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Finds the best balancing move for one source. Each movable shard and its best target make a
/// <see cref="BalancingOption"/>, and the best option wins. A <em>busy</em> shard must wait for other moves, so it is
/// skipped.
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="source">The worker that gives up a replica.</param>
/// <param name="goal">What the move should achieve.</param>
internal sealed class BalancingSearch(MovePlanning planning, Candidate source, IBalancingGoal goal)
{
    // The search compares at most this many options.
    private const int MaxOptions = 32;

    private readonly BalancingTargets targets = new(planning, source, goal);

    // Whether the search skipped busy shards, and whether one of them would still have a spare worker after a move.
    private readonly record struct BusyShards(bool Exist, bool AnyKeepsSpare);

    /// <summary>Finds the best move among the source's shards, which must be grouped by collection.</summary>
    public MoveSearchResult Find(IEnumerable<Shard> shards)
    {
        var (best, busyShards) = CompareOptions(shards);
        if (best is null)
        {
            return busyShards.Exist ? MoveSearchResult.Throttled : MoveSearchResult.None;
        }

        if (best.IsTargetThrottled)
        {
            return MoveSearchResult.Throttled;
        }

        // Waiting costs less than a move that has to be corrected later.
        if (!planning.IsForecast && MayBusyShardBeBetter(best, busyShards))
        {
            return MoveSearchResult.Throttled;
        }

        return MoveSearchResult.Found(best.Shard, best.Target);
    }

    private (BalancingOption? Best, BusyShards BusyShards) CompareOptions(IEnumerable<Shard> shards)
    {
        BalancingOption? best = null;
        var busyShards = new BusyShards(Exist: false, AnyKeepsSpare: false);
        var counter = new OptionCounter(goal.MaxOptionsPerCollection);
        foreach (var shard in shards)
        {
            if (counter.HasEnoughOf(shard.Collection))
            {
                continue;
            }

            planning.Budget.CountStep();
            if (!IsMovable(shard))
            {
                continue;
            }

            var keepsSpare = planning.Health.GetMatchingWorkers(shard).HasSpareWorkerAfterMove(shard);
            if (IsBusy(shard))
            {
                // A shard that has nowhere to go is no reason to wait.
                var isNews = !busyShards.Exist || (keepsSpare && !busyShards.AnyKeepsSpare);
                if (isNews && targets.HasTarget(shard))
                {
                    busyShards = new BusyShards(Exist: true, AnyKeepsSpare: keepsSpare);
                }

                continue;
            }

            if (targets.FindOption(shard, keepsSpare) is not { } option)
            {
                continue;
            }

            if (best is null || option.IsBetterThan(best))
            {
                best = option;
            }

            counter.Add(shard.Collection);
            if (counter.Total == MaxOptions || option.IsGoodEnough)
            {
                break;
            }
        }

        return (best, busyShards);
    }

    private bool IsMovable(Shard shard) =>
        !shard.Retiring
        && shard.Replicas.Contains(source.Id)
        && planning.CanCopySafely(shard.Id)
        && MoveStartRule.IsIntact(planning.Snapshot, shard);

    private bool IsBusy(Shard shard) =>
        planning.HasPendingMove(shard) || planning.IsAtAnyMoveLimit(shard, MoveKind.Rebalance, source.Id);

    private static bool MayBusyShardBeBetter(BalancingOption best, BusyShards busyShards)
    {
        // A target in need must get a replica anyway, so there is no point in waiting for another target.
        var mayWinByNeed = busyShards.Exist && !best.IsTargetInNeed;
        var mayWinBySpare = busyShards.AnyKeepsSpare && !best.KeepsSpare;
        return mayWinByNeed || mayWinBySpare;
    }

    // Counts the options in total, and those of the latest collection.
    private struct OptionCounter(int maxPerCollection)
    {
        private string latestCollection = "";
        private int countInLatest;

        public int Total { get; private set; }

        public readonly bool HasEnoughOf(string collection) =>
            collection == latestCollection && countInLatest == maxPerCollection;

        public void Add(string collection)
        {
            Total++;
            countInLatest = collection == latestCollection ? countInLatest + 1 : 1;
            latestCollection = collection;
        }
    }
}
