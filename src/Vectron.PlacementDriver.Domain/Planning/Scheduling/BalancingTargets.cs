using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Chooses and rates the target for one replica of a donor, for <see cref="BalancingSearch"/>.</summary>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
/// <param name="goal">What the move should achieve.</param>
internal sealed class BalancingTargets(MovePlanning planning, Candidate donor, IBalancingGoal goal)
{
    /// <summary>Returns the move of the donor's replica to its best target; null if there is no target.</summary>
    /// <param name="shard">The shard whose replica would move.</param>
    /// <param name="usesLastSpare">Whether the shard would have no spare worker after any move.</param>
    public BalancingOption? FindOption(Shard shard, bool usesLastSpare)
    {
        var spread = planning.Health.GetSpread(shard.Collection);
        if (ChooseTarget(shard, spread) is not { } target)
        {
            return null;
        }

        return new BalancingOption(
            shard,
            target,
            RankTarget(shard, spread, target),
            IsTargetInNeed: goal.IsInNeed(spread, target),
            UsesLastSpare: usesLastSpare,
            IsTargetThrottled: AskDeciders(shard, target) == Verdict.Throttle,
            MovesLeader: shard.LeaderId == donor.Id);
    }

    private Candidate? ChooseTarget(Shard shard, CollectionSpread spread)
    {
        if (!planning.CanPlanMove(shard))
        {
            return null;
        }

        var maxExcess = spread.GetExcess(donor.Id) - goal.MinExcessGap;
        bool CanReceive(Candidate candidate) =>
            spread.GetExcess(candidate.Id) <= maxExcess && IsAllowed(shard, candidate);

        var leastLoaded = planning.Targets.FindForBalancing(shard, donor, goal.NeedsLighterTarget, CanReceive);
        if (leastLoaded is null)
        {
            return null;
        }

        var mayBetterTargetExist =
            IsAtMoveLimit(shard, leastLoaded) || goal.MayPreferAnotherTarget(spread, leastLoaded);
        if (mayBetterTargetExist)
        {
            return planning.Targets.Improve(
                shard, donor.Id, leastLoaded, getRank: candidate => RankTarget(shard, spread, candidate), CanReceive);
        }

        return leastLoaded;
    }

    private bool IsAllowed(Shard shard, Candidate target)
    {
        if (goal.NeedsLighterTarget && !donor.CanOffloadTo(target))
        {
            return false;
        }

        return planning.MayBalance(shard, donor.Id, target.Worker) && AskDeciders(shard, target) != Verdict.No;
    }

    // Ranks are compared field by field, and the lowest rank is the best.
    private (int ExcessRank, UInt128 Load, bool IsAtMoveLimit) RankTarget(
        Shard shard, CollectionSpread spread, Candidate target)
    {
        var isAtMoveLimit = IsAtMoveLimit(shard, target);
        return (goal.GetExcessRank(spread, target, isAtMoveLimit), target.RelativeLoad, isAtMoveLimit);
    }

    private bool IsAtMoveLimit(Shard shard, Candidate target) =>
        planning.IsAtMoveLimit(shard, MoveKind.Rebalance, donor.Id, target.Worker);

    // The deciders throttle a target that is at a move limit, and also one whose disk space other moves use up.
    private Verdict AskDeciders(Shard shard, Candidate target) =>
        planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, donor.Id);
}
