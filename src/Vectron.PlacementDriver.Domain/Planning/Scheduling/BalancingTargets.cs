using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Chooses and rates the target for one replica of a donor, for <see cref="BalancingSearch"/>.</summary>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
/// <param name="balancesTotalCounts">
/// The goal of the move. True: even out the workers' total replica counts, without making any collection less even.
/// False: bring the workers closer to their shares of one collection.
/// </param>
internal sealed class BalancingTargets(MovePlanning planning, Candidate donor, bool balancesTotalCounts)
{
    /// <summary>Returns the move of the donor's replica to its best target; null if there is no target.</summary>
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
            IsTargetInNeed: IsInNeed(spread, target),
            UsesLastSpare: usesLastSpare,
            IsTargetThrottled: Evaluate(shard, target) == Verdict.Throttle,
            MovesLeader: shard.LeaderId == donor.Id);
    }

    private Candidate? ChooseTarget(Shard shard, CollectionSpread spread)
    {
        if (!planning.CanPlanMove(shard))
        {
            return null;
        }

        // A target whose excess is 1 below the donor's leaves the collection as even as before. A gap of 2 improves it.
        var minExcessGap = balancesTotalCounts ? 1 : 2;
        var maxExcess = spread.GetExcess(donor.Id) - minExcessGap;
        bool CanReceive(Candidate candidate) =>
            spread.GetExcess(candidate.Id) <= maxExcess && IsAllowed(shard, candidate);

        var leastLoaded =
            planning.Targets.FindForBalancing(shard, donor, mustBeLighter: balancesTotalCounts, CanReceive);
        if (leastLoaded is null)
        {
            return null;
        }

        if (MayBetterTargetExist(shard, spread, leastLoaded))
        {
            return planning.Targets.Improve(
                shard, donor.Id, leastLoaded, getRank: candidate => RankTarget(shard, spread, candidate), CanReceive);
        }

        return leastLoaded;
    }

    private bool IsAllowed(Shard shard, Candidate target)
    {
        if (balancesTotalCounts && !donor.CanOffloadTo(target))
        {
            return false;
        }

        return planning.MayBalance(shard, donor.Id, target.Worker) && Evaluate(shard, target) != Verdict.No;
    }

    // Whether a limit on concurrent moves delays the move to this target. Verdict.Throttle is wider: it also covers a
    // target whose disk space other moves use up.
    private bool IsBusy(Shard shard, Candidate target) =>
        planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id, target.Worker);

    private bool MayBetterTargetExist(Shard shard, CollectionSpread spread, Candidate target)
    {
        if (IsBusy(shard, target))
        {
            return true;
        }

        // The target was chosen by its total load, so it may already have its share of the collection.
        return !balancesTotalCounts && spread.GetExcess(target.Id) >= 0;
    }

    // Ranks are compared field by field, and the lowest rank is the best.
    private (int ExcessRank, UInt128 Load, bool IsBusy) RankTarget(
        Shard shard, CollectionSpread spread, Candidate target)
    {
        var isBusy = IsBusy(shard, target);
        if (balancesTotalCounts)
        {
            // The excess does not matter for this goal.
            return (ExcessRank: 0, target.RelativeLoad, isBusy);
        }

        var excess = spread.GetExcess(target.Id);
        if (excess >= 0)
        {
            return (excess, target.RelativeLoad, isBusy);
        }

        // Every worker below its share must get a replica anyway, so it does not matter how far below it is. These
        // workers come before all others, and the idle ones come first.
        const int IdleBelowShareRank = -2;
        const int BusyBelowShareRank = -1;
        var belowShareRank = isBusy ? BusyBelowShareRank : IdleBelowShareRank;
        return (belowShareRank, target.RelativeLoad, isBusy);
    }

    // Whether the target must get a replica whatever other moves are made: it has the lowest load in its zone or, when
    // one collection is balanced, less than its share.
    private bool IsInNeed(CollectionSpread spread, Candidate target) => balancesTotalCounts
        ? target.RelativeLoad == target.Rack.Zone.LeastLoaded.RelativeLoad
        : spread.GetExcess(target.Id) < 0;

    private Verdict Evaluate(Shard shard, Candidate target) =>
        planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, donor.Id);
}
