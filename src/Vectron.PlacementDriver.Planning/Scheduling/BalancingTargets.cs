using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Chooses the target for one replica of a source. Of the workers farthest from the shard's other replicas, the least
/// loaded is the first choice. <see cref="TargetRank"/> decides instead if that worker is at a move limit, or if it
/// already has its share of the collection that is being evened out.
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="source">The worker that gives up a replica.</param>
/// <param name="goal">To even out either one collection or the workers' total replica counts.</param>
internal sealed class BalancingTargets(MovePlanning planning, Candidate source, IBalancingGoal goal)
{
    /// <summary>Returns the move of the source's replica to its best target; null if there is no target.</summary>
    /// <param name="shard">The shard whose replica would move.</param>
    /// <param name="keepsSpare">Whether the shard would still have a spare worker after a move.</param>
    public BalancingOption? FindOption(Shard shard, bool keepsSpare)
    {
        var spread = planning.Health.GetSpread(shard.Collection);
        if (ChooseTarget(shard, spread) is not { } target)
        {
            return null;
        }

        return new BalancingOption(
            shard,
            target,
            GetRank(shard, spread, target),
            IsTargetInNeed: goal.IsInNeed(spread, target),
            KeepsSpare: keepsSpare,
            IsTargetThrottled: MustWaitForLimitOrDiskSpace(shard, target),
            MovesLeader: shard.LeaderId == source.Id);
    }

    /// <summary>Whether the source's replica could move once the shard is no longer busy.</summary>
    public bool HasTarget(Shard shard) =>
        FindLeastLoaded(shard, planning.Health.GetSpread(shard.Collection)) is not null;

    private Candidate? FindLeastLoaded(Shard shard, CollectionSpread spread) => planning.Targets.FindForBalancing(
        shard, source, goal.NeedsLighterTarget, candidate => CanReceive(shard, spread, candidate));

    private bool CanReceive(Shard shard, CollectionSpread spread, Candidate target) =>
        spread.GetExcess(target.Id) <= spread.GetExcess(source.Id) - goal.MinExcessGap && IsAllowed(shard, target);

    private Candidate? ChooseTarget(Shard shard, CollectionSpread spread)
    {
        var leastLoaded = planning.CanPlanMove(shard) ? FindLeastLoaded(shard, spread) : null;
        if (leastLoaded is null)
        {
            return null;
        }

        if (IsAtMoveLimit(shard, leastLoaded) || goal.MayPreferAnotherTarget(spread, leastLoaded))
        {
            return planning.Targets.FindBestRanked(
                shard,
                source.Id,
                leastLoaded,
                getRank: candidate => GetRank(shard, spread, candidate),
                isAcceptable: candidate => CanReceive(shard, spread, candidate));
        }

        return leastLoaded;
    }

    private bool IsAllowed(Shard shard, Candidate target)
    {
        if (goal.NeedsLighterTarget && !source.CanOffloadTo(target))
        {
            return false;
        }

        return planning.MayBalance(shard, source.Id, target.Worker) && AskDeciders(shard, target) != Verdict.No;
    }

    private TargetRank GetRank(Shard shard, CollectionSpread spread, Candidate target)
    {
        var isAtMoveLimit = IsAtMoveLimit(shard, target);
        var excessRank = goal.GetExcessRank(spread, target, isAtMoveLimit);
        return new TargetRank(excessRank, target.RelativeLoad, isAtMoveLimit);
    }

    private bool IsAtMoveLimit(Shard shard, Candidate target) =>
        planning.IsAtAnyMoveLimit(shard, MoveKind.Rebalance, source.Id, target.Worker);

    private bool MustWaitForLimitOrDiskSpace(Shard shard, Candidate target) =>
        AskDeciders(shard, target) == Verdict.Throttle;

    private Verdict AskDeciders(Shard shard, Candidate target) =>
        planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, source.Id);
}
