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
        while (donors.Max is { } donor && !planning.IsBalancingLimitReached)
        {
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

            var isThrottled = false;
            if (FindMove(planning, donor, ref isThrottled) is var (shard, target))
            {
                // The target may come from its collection's own pool, so look it up in the pool of all workers. The
                // move changes the target's load, so the target must leave the sorted set until the move is added.
                target = planning.Pool.Find(target.Id)!;
                donors.Remove(target);
                planning.Add(shard, MoveKind.Rebalance, donor.Id, target, MessageCode.PlanManyReplicas.With(donor.Id, donor.Load));
                donors.Add(donor);
                donors.Add(target);
            }
            else if (isThrottled)
            {
                throttledDonor ??= donor;
            }
        }
    }

    // Skips workers that cannot take replicas. Otherwise such a worker would remain the least loaded, and every plan
    // would needlessly try to move every shard of every other worker to it.
    private static Candidate? FindLeastLoadedReceiver(MovePlanning planning, SortedSet<Candidate> candidates)
    {
        return CanReceive(planning.Pool.LeastLoaded) ? planning.Pool.LeastLoaded : candidates.FirstOrDefault(CanReceive);

        bool CanReceive(Candidate candidate) =>
            !candidate.Worker.IsUnstableAt(planning.Snapshot.ClockUnixMs) && !DiskSpaceDecider.IsTooFullToBalance(planning.Context, candidate.Worker);
    }

    // Prefers a shard that will still have a spare worker after the move, even if that means waiting. As a second
    // criterion, prefers a shard whose leader is not the donor, because moving a follower avoids an election.
    private static (Shard Shard, Candidate Target)? FindMove(MovePlanning planning, Candidate donor, ref bool isThrottled)
    {
        if (!planning.ShouldTry(donor.Id) || !donor.Worker.Shards.Any(planning.CanCopySafely))
        {
            return null;
        }

        if (planning.Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread)
        {
            var search = new BalancingSearch(planning, donor, evensTotals: true);
            var best = search.Find(donor.Worker.Shards.Select(id => planning.Snapshot.Shards[id]));
            isThrottled = search.IsThrottled;
            return best;
        }

        // Lower feature levels take the first possible move, in the order of the two preferences.
        foreach (var keepsSpareWorker in (ReadOnlySpan<bool>)[true, false])
        {
            var move = FindMove(planning, donor, keepsSpareWorker, isDonorLeader: false, ref isThrottled)
                ?? FindMove(planning, donor, keepsSpareWorker, isDonorLeader: true, ref isThrottled);
            if (move is not null || isThrottled)
            {
                return move;
            }
        }

        return null;
    }

    private static (Shard Shard, Candidate Target)? FindMove(
        MovePlanning planning, Candidate donor, bool keepsSpareWorker, bool isDonorLeader, ref bool isThrottled)
    {
        foreach (var id in donor.Worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            var leadsShard = shard.LeaderId == donor.Id;
            var hasWantedRole = leadsShard == isDonorLeader && shard.Replicas.Contains(donor.Id);
            if (!hasWantedRole || !MoveStartRule.IsIntact(planning.Snapshot, shard))
            {
                continue;
            }

            // The move itself uses up one spare worker as its target.
            var wouldKeepSpare = SpareWorkerDecider.CountSpareWorkers(planning.Context, shard) >= 2;
            if (wouldKeepSpare != keepsSpareWorker || !planning.CanCopySafely(id))
            {
                continue;
            }

            if (planning.HasPendingMove(shard) || planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id))
            {
                isThrottled = true;
            }
            else if (planning.CanPlanMove(shard) && FindTarget(planning, shard, donor, ref isThrottled) is { } target)
            {
                return (shard, target);
            }
        }

        return null;
    }

    private static Candidate? FindTarget(MovePlanning planning, Shard shard, Candidate donor, ref bool isThrottled)
    {
        // During the search, CanReceive stores here the first target that only a limit on moves rules out.
        Candidate? throttledTarget = null;
        var target = planning.Targets.FindForBalancing(shard, donor, mustBeLighter: true, CanReceive);

        // Wait for the best target instead of using a worse target now.
        var shouldWait = throttledTarget is not null && (target is null || throttledTarget.CompareLoad(target) < 0);
        isThrottled |= shouldWait;
        return shouldWait ? null : target;

        bool CanReceive(Candidate candidate)
        {
            if (!donor.CanOffloadTo(candidate))
            {
                return false;
            }

            var verdict = planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, donor.Id);
            if (verdict == Verdict.Throttle)
            {
                throttledTarget ??= candidate;
            }

            return verdict == Verdict.Yes;
        }
    }
}
