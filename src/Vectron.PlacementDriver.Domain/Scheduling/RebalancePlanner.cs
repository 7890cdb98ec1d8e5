using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans moves from the most loaded workers to the least loaded ones, relative to their capacity, until no move
/// improves the balance.
/// </summary>
/// <remarks>
/// After each move, the source is still at least as loaded as the target. So every move lowers the sum of the squared
/// loads, and balancing never oscillates or makes things worse. Only the surplus of the most loaded workers moves,
/// which keeps the number of moves low.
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
        var donors = new SortedSet<Candidate>(planning.Pool.All, LoadOrder.Instance);
        while (donors.Max is { } donor && !planning.IsBalancingLimitReached && !(throttledDonor?.CompareLoad(donor) > 0))
        {
            donors.Remove(donor);
            if (FindLeastLoadedReceiver(planning, donors) is not { } receiver || !donor.CanOffloadTo(receiver))
            {
                if (planning.Pool.IsUniform)
                {
                    return;
                }

                continue;
            }

            var isThrottled = false;
            if (FindMove(planning, donor, ref isThrottled) is var (shard, target))
            {
                donors.Remove(target);
                planning.Add(shard, MoveKind.Rebalance, donor.Id, target, MessageCode.PlanManyReplicas.With(donor.Id, donor.Load));
                donors.Add(donor);
                donors.Add(target);
            }
            else if (isThrottled)
            {
                // Do not continue with less loaded workers. Moving a replica off a less loaded worker now could cause
                // an unnecessary move later.
                throttledDonor ??= donor;
            }
        }
    }

    // Skip workers that cannot take replicas. They would stay the least loaded, and every plan would try all shards of
    // all other workers in vain.
    private static Candidate? FindLeastLoadedReceiver(MovePlanning planning, SortedSet<Candidate> candidates)
    {
        return CanReceive(planning.Pool.LeastLoaded) ? planning.Pool.LeastLoaded : candidates.FirstOrDefault(CanReceive);

        bool CanReceive(Candidate candidate) =>
            !candidate.Worker.IsUnsteadyAt(planning.Snapshot.ClockUnixMs) && !DiskSpaceDecider.IsTooFullToBalance(planning.Context, candidate.Worker);
    }

    // Prefers shards that still have a spare worker after the move, even if their moves must wait. Among these, prefers
    // shards that the donor does not lead, which avoids an election.
    private static (Shard Shard, Candidate Target)? FindMove(MovePlanning planning, Candidate donor, ref bool isThrottled)
    {
        if (!donor.Worker.Shards.Any(planning.CanCopySafely))
        {
            return null;
        }

        foreach (var keepsSpare in (ReadOnlySpan<bool>)[true, false])
        {
            var move = FindMove(planning, donor, keepsSpare, isLeader: false, ref isThrottled)
                ?? FindMove(planning, donor, keepsSpare, isLeader: true, ref isThrottled);
            if (move is not null || isThrottled)
            {
                return move;
            }
        }

        return null;
    }

    private static (Shard Shard, Candidate Target)? FindMove(
        MovePlanning planning, Candidate donor, bool keepsSpare, bool isLeader, ref bool isThrottled)
    {
        foreach (var id in donor.Worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (shard.LeaderId == donor.Id != isLeader
                || !shard.Replicas.Contains(donor.Id)
                || !MoveStartRule.IsIntact(planning.Snapshot, shard)
                || SpareDecider.CountSpareWorkers(planning.Context, shard) >= 2 != keepsSpare
                || !planning.CanCopySafely(id))
            {
                continue;
            }

            if (planning.IsFreeLater(shard) || planning.FindLimit(shard, donor.Id))
            {
                isThrottled = true;
            }
            else if (planning.IsFree(shard) && FindTarget(planning, shard, donor, ref isThrottled) is { } target)
            {
                return (shard, target);
            }
        }

        return null;
    }

    private static Candidate? FindTarget(MovePlanning planning, Shard shard, Candidate donor, ref bool isThrottled)
    {
        Candidate? throttled = null;
        var target = planning.Targets.Find(shard, MoveKind.Rebalance, donor.Id, neighbourLimit: null, CanReceive, Search);

        // Wait for the best target instead of using a worse target now.
        var shouldWait = throttled is not null && (target is null || throttled.CompareLoad(target) < 0);
        isThrottled |= shouldWait;
        return shouldWait ? null : target;

        bool CanReceive(Candidate candidate)
        {
            var verdict = donor.CanOffloadTo(candidate) ? planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, donor.Id) : Verdict.No;
            throttled ??= verdict == Verdict.Throttle ? candidate : null;
            return verdict == Verdict.Yes;
        }

        Candidate? Search(Func<Candidate, bool> accepts)
        {
            var others = planning.OtherReplicasOf(shard, donor.Id);
            var minSeparation = others.Exists(other => other.Rack == donor.Rack) ? Separation.Worker
                : others.Exists(other => other.Rack.Zone == donor.Rack.Zone) ? Separation.Rack
                : Separation.Zone;
            return planning.Pool.FindBest(others, minSeparation, donor, accepts);
        }
    }
}
