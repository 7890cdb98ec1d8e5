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

        Candidate? throttledDonor = null;
        var donors = new SortedSet<Candidate>(planning.Pool.All, LoadComparer.Instance);
        while (donors.Count > 0 && !planning.IsBalancingLimitReached)
        {
            var donor = donors.Max!;

            // Once a donor is throttled, less loaded donors wait too. Moving one of their replicas now could cause an
            // unnecessary move later.
            var isHeavierDonorWaiting = throttledDonor is not null && throttledDonor.CompareLoad(donor) > 0;
            if (isHeavierDonorWaiting)
            {
                return;
            }

            donors.Remove(donor);
            var receiver = FindLeastLoadedReceiver(planning, donors);
            if (receiver is null || !donor.CanOffloadTo(receiver))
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
                AddMove(planning, donors, move.Shard, donor, move.Target.Id);
                donors.Add(donor);
            }
            else if (isThrottled)
            {
                throttledDonor ??= donor;
            }
        }
    }

    // Skips workers that cannot take replicas. Otherwise such a worker would remain the least loaded, and every plan
    // would needlessly try to move every shard of every other worker to it.
    private static Candidate? FindLeastLoadedReceiver(MovePlanning planning, SortedSet<Candidate> donorsByLoad)
    {
        if (CanReceive(planning, planning.Pool.LeastLoaded))
        {
            return planning.Pool.LeastLoaded;
        }

        // Every worker starts out as a possible donor, so the remaining donors include the lightly loaded workers.
        return donorsByLoad.FirstOrDefault(candidate => CanReceive(planning, candidate));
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
        MovePlanning planning, SortedSet<Candidate> donors, Shard shard, Candidate donor, ulong targetId)
    {
        // The search may have used the collection's own pool, but the set holds candidates of the pool of all workers.
        var target = planning.Pool.Find(targetId)!;
        var reason = MessageCode.PlanManyReplicas.With(donor.Id, donor.Load);

        // The set is sorted by load, so the target must be out of the set while the move changes its load.
        donors.Remove(target);
        planning.Add(shard, MoveKind.Rebalance, donor.Id, target, reason);
        donors.Add(target);
    }
}
