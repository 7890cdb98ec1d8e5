using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Plans moves from the most loaded workers to the least loaded ones, until no move improves the balance. Here, a
/// worker's load is its replica count relative to its capacity. A worker that gives up a replica is called a source.
/// </summary>
/// <remarks>
/// After each move, the source is still at least as loaded as the target. So every move lowers the sum of the squared
/// loads, and balancing never oscillates or makes things worse. To keep the number of moves low, the planner always
/// takes replicas from the most loaded workers first.
/// </remarks>
internal sealed class RebalancePlanner
{
    private readonly MovePlanning planning;
    private readonly Pool pool;
    private readonly CandidatePool candidates;

    // At first, all workers of the pool. A worker leaves when it makes no move, and returns if it gets a replica.
    private readonly SortedSet<Candidate> remainingByLoad;

    // The first source whose move must wait until other moves have finished; null while there is none.
    private Candidate? firstThrottledSource;

    private RebalancePlanner(MovePlanning planning, Pool pool)
    {
        this.planning = planning;
        this.pool = pool;
        candidates = planning.GetCandidates(pool);
        remainingByLoad = new SortedSet<Candidate>(candidates.All, LoadComparer.Instance);
    }

    public static void Plan(MovePlanning planning, Pool pool)
    {
        if (planning.GetCandidates(pool).Count >= 2)
        {
            new RebalancePlanner(planning, pool).Balance();
        }
    }

    // Each round takes the most loaded source out of the set. The source is put back if it gives up a replica.
    private void Balance()
    {
        while (remainingByLoad.Count > 0 && !planning.MustStopBalancing)
        {
            var source = remainingByLoad.Max!;
            if (MustYieldToThrottledSource(source))
            {
                return;
            }

            remainingByLoad.Remove(source);
            if (CanOffloadToLeastLoaded(source))
            {
                PlanForSource(source);
            }
            else if (candidates.HasUniformCapacity)
            {
                // With equal capacities, if the fullest source cannot give up a replica, none can.
                return;
            }
        }
    }

    // While a fuller source is throttled, emptier sources wait too. Their moves could cause unnecessary moves later.
    private bool MustYieldToThrottledSource(Candidate source) =>
        firstThrottledSource is not null && IsMoreLoaded(firstThrottledSource, than: source);

    private static bool IsMoreLoaded(Candidate worker, Candidate than) => worker.CompareLoad(than) > 0;

    // This is only a quick check: FindMove chooses the actual target.
    private bool CanOffloadToLeastLoaded(Candidate source) =>
        FindLeastLoadedReceiver() is { } receiver && source.CanOffloadTo(receiver);

    // Skips workers that cannot take replicas. Otherwise such a worker would remain the least loaded, and every plan
    // would needlessly try to move every shard of every other worker to it.
    private Candidate? FindLeastLoadedReceiver()
    {
        // Ask the pool first, because it also has the workers that were taken out of the set.
        var leastLoadedOfAll = candidates.LeastLoaded;
        if (CanReceive(leastLoadedOfAll))
        {
            return leastLoadedOfAll;
        }

        // The pool does not tell which worker comes next by load, so search the set.
        return remainingByLoad.FirstOrDefault(CanReceive);
    }

    private bool CanReceive(Candidate candidate) =>
        !candidate.Worker.IsUnstableAt(planning.Snapshot.ClockUnixMs)
        && !DiskSpaceDecider.IsTooFullToBalance(planning.Context, candidate.Worker);

    private void PlanForSource(Candidate source)
    {
        var result = FindMove(source);
        if (result.Move is { } move)
        {
            AddMove(move.Shard, source, move.Target.Id);
            remainingByLoad.Add(source);
        }
        else if (result.IsThrottled)
        {
            firstThrottledSource ??= source;
        }
    }

    private MoveSearchResult FindMove(Candidate source)
    {
        var shardIds = planning.FindShardsToBalance(source.Worker);
        var isWorthSearching = planning.ShouldTry(source.Id) && shardIds.Any(planning.CanCopySafely);
        if (!isWorthSearching)
        {
            return MoveSearchResult.None;
        }

        var shards = shardIds.Select(id => planning.Snapshot.Shards[id]);
        if (planning.Health.Pools.Length > 1)
        {
            // A replica of another pool's collection leaves by its rules.
            shards = shards.Where(shard => planning.Context.GetRules(shard).Pool == pool.Rules.Pool);
        }

        return new BalancingSearch(planning, source, EvenTotalsGoal.Instance).Find(shards);
    }

    private void AddMove(Shard shard, Candidate source, ulong targetId)
    {
        // A collection with placement rules has other Candidate objects for the same workers.
        // The search may have returned one of those, but the set needs the one of the whole pool.
        var target = candidates.Find(targetId)!;
        var reason = MessageCode.PlanManyReplicas.With(source.Id, source.ReplicaCount);

        // The move changes the target's load, so the target must be out of the sorted set meanwhile.
        remainingByLoad.Remove(target);
        planning.AddMove(shard, MoveKind.Rebalance, source.Id, target, reason);
        remainingByLoad.Add(target);
    }
}
