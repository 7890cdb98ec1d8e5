using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans moves from the most loaded workers to the least loaded ones, until no move improves the balance. Here, a
/// worker's load is its replica count relative to its capacity. A worker that gives up a replica is called a donor.
/// </summary>
/// <remarks>
/// After each move, the source is still at least as loaded as the target. So every move lowers the sum of the squared
/// loads, and balancing never oscillates or makes things worse. To keep the number of moves low, the planner always
/// takes replicas from the most loaded workers first.
/// </remarks>
internal static class RebalancePlanner
{
    public static void Plan(MovePlanning planning)
    {
        if (planning.Pool.Count < 2)
        {
            return;
        }

        // The first donor that was throttled: its move has to wait until other moves have finished.
        Candidate? waitingDonor = null;

        // Each round takes the most loaded worker out of the set, and puts it back if it gave up a replica.
        var workersByLoad = new SortedSet<Candidate>(planning.Pool.All, LoadComparer.Instance);
        while (workersByLoad.Count > 0 && !planning.IsBalancingLimitReached)
        {
            var donor = workersByLoad.Max!;

            // Moving a less loaded donor's replica out of turn could cause an unnecessary move later.
            var isHeavierDonorWaiting = waitingDonor is not null && waitingDonor.CompareLoad(donor) > 0;
            if (isHeavierDonorWaiting)
            {
                return;
            }

            workersByLoad.Remove(donor);
            if (!CanOffloadToLeastLoaded(planning, donor, workersByLoad))
            {
                // With equal capacities, no less loaded donor can give up a replica either.
                if (planning.Pool.HasUniformCapacity)
                {
                    return;
                }

                continue;
            }

            if (FindMove(planning, donor, out var isThrottled) is { } move)
            {
                AddMove(planning, workersByLoad, move.Shard, donor, move.Target.Id);
                workersByLoad.Add(donor);
            }
            else if (isThrottled)
            {
                waitingDonor ??= donor;
            }
        }
    }

    // Whether the donor would still be at least as loaded as the least loaded worker after giving it a replica. This is
    // only a quick check: FindMove chooses the actual target.
    private static bool CanOffloadToLeastLoaded(
        MovePlanning planning, Candidate donor, SortedSet<Candidate> workersByLoad)
    {
        var receiver = FindLeastLoadedReceiver(planning, workersByLoad);
        return receiver is not null && donor.CanOffloadTo(receiver);
    }

    // Skips workers that cannot take replicas. Otherwise such a worker would remain the least loaded, and every plan
    // would needlessly try to move every shard of every other worker to it.
    private static Candidate? FindLeastLoadedReceiver(MovePlanning planning, SortedSet<Candidate> workersByLoad)
    {
        // The pool is asked first, because it also has the workers that were taken out of the set.
        if (CanReceive(planning, planning.Pool.LeastLoaded))
        {
            return planning.Pool.LeastLoaded;
        }

        return workersByLoad.FirstOrDefault(candidate => CanReceive(planning, candidate));
    }

    private static bool CanReceive(MovePlanning planning, Candidate candidate) =>
        !candidate.Worker.IsUnstableAt(planning.Snapshot.ClockUnixMs)
        && !DiskSpaceDecider.IsTooFullToBalance(planning.Context, candidate.Worker);

    private static (Shard Shard, Candidate Target)? FindMove(
        MovePlanning planning, Candidate donor, out bool isThrottled)
    {
        var isWorthSearching = planning.ShouldTry(donor.Id) && donor.Worker.Shards.Any(planning.CanCopySafely);
        if (!isWorthSearching)
        {
            isThrottled = false;
            return null;
        }

        if (planning.Snapshot.FeatureLevel < FeatureLevels.CollectionSpread)
        {
            var firstMoveSearch = new FirstMoveSearch(planning, donor);
            var firstMove = firstMoveSearch.Find();
            isThrottled = firstMoveSearch.IsThrottled;
            return firstMove;
        }

        var search = new BalancingSearch(planning, donor, balancesTotalCounts: true);
        var bestMove = search.Find(donor.Worker.Shards.Select(id => planning.Snapshot.Shards[id]));
        isThrottled = search.IsThrottled;
        return bestMove;
    }

    private static void AddMove(
        MovePlanning planning, SortedSet<Candidate> workersByLoad, Shard shard, Candidate donor, ulong targetId)
    {
        // The search may have used the collection's own pool, but the set holds candidates of the pool of all workers.
        var target = planning.Pool.Find(targetId)!;
        var reason = MessageCode.PlanManyReplicas.With(donor.Id, donor.Load);

        // The set is sorted by load, so the target must be out of the set while the move changes its load.
        workersByLoad.Remove(target);
        planning.Add(shard, MoveKind.Rebalance, donor.Id, target, reason);
        workersByLoad.Add(target);
    }
}
