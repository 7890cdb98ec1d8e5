using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds the best balancing move for one donor: which of its replicas to move, and where. A worker's excess is the
/// number of a collection's replicas that it holds beyond its share.
/// </summary>
/// <remarks>
/// <para>Each movable shard gets its best target, which makes an <em>option</em>. Options are compared by whether the
/// shard keeps a spare worker, then by the target's rank, then by whether a follower moves.</para>
/// <para>A shard or target is <em>busy</em> if it must wait for other moves. The search returns nothing for now if the
/// best option's target must wait, or if a busy shard may give a better option later.</para>
/// </remarks>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
/// <param name="balancesTotalCounts">
/// The goal of the move. True: even out the workers' total replica counts, without making any collection less even.
/// False: bring the workers closer to their shares of one collection.
/// </param>
internal sealed class BalancingSearch(MovePlanning planning, Candidate donor, bool balancesTotalCounts)
{
    // The search compares at most this many options.
    private const int MaxOptions = 32;

    // The shards of a collection have consecutive ids and similar targets, so a few of them are enough.
    private const int MaxOptionsPerCollection = 8;

    // Every worker below its share must get a replica anyway. So these workers rank equally, and before any worker with
    // an excess of 0 or more. Among them, an idle worker comes before a busy worker.
    private const int IdleBelowShareRank = -2;
    private const int BusyBelowShareRank = -1;

    // Set by FindOption when it skips a busy shard.
    private bool skippedBusyShard;

    // Set by FindOption when it skips a busy shard that would still have a spare worker after a move.
    private bool skippedShardThatKeepsSpare;

    // Set by Find when the deciders make the target of the best option wait.
    private bool isBestTargetThrottled;

    /// <summary>Whether a move may be possible, or a better one, once other moves have finished.</summary>
    public bool IsThrottled => skippedBusyShard || isBestTargetThrottled;

    /// <summary>Returns the best move among the given shards of the donor; null if there is none or it must wait.</summary>
    public (Shard Shard, Candidate Target)? Find(IEnumerable<Shard> shards)
    {
        if (FindBestOption(shards) is not { } best)
        {
            return null;
        }

        if (best.IsTargetThrottled)
        {
            isBestTargetThrottled = true;
            return null;
        }

        // Waiting costs less than a move that has to be corrected later.
        if (planning.Context.EnforcesMoveLimits && MaySkippedShardBeBetter(best))
        {
            return null;
        }

        return (best.Shard, best.Target);
    }

    private Option? FindBestOption(IEnumerable<Shard> shards)
    {
        Option? best = null;
        var optionCount = 0;
        var lastOptionCollection = "";
        var optionsInCollection = 0;
        foreach (var shard in shards)
        {
            // The limit per collection applies only to evening out totals. Otherwise all shards are of one collection.
            var isSameCollection = shard.Collection == lastOptionCollection;
            var hasEnoughOfCollection = isSameCollection && optionsInCollection == MaxOptionsPerCollection;
            if (balancesTotalCounts && hasEnoughOfCollection)
            {
                continue;
            }

            if (FindOption(shard) is not { } option)
            {
                continue;
            }

            if (best is null || option.IsBetterThan(best))
            {
                best = option;
            }

            optionCount++;
            optionsInCollection = isSameCollection ? optionsInCollection + 1 : 1;
            lastOptionCollection = shard.Collection;
            if (optionCount == MaxOptions || option.IsIdeal)
            {
                break;
            }
        }

        return best;
    }

    private Option? FindOption(Shard shard)
    {
        planning.Budget.CountStep();
        var isMovable = !shard.Retiring
            && shard.Replicas.Contains(donor.Id)
            && planning.CanCopySafely(shard.Id)
            && MoveStartRule.IsIntact(planning.Snapshot, shard);
        if (!isMovable)
        {
            return null;
        }

        var keepsSpare = planning.Health.GetMatchingWorkers(shard).HasSpareWorkerAfterMove(shard);
        if (planning.HasPendingMove(shard) || planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id))
        {
            skippedBusyShard = true;
            skippedShardThatKeepsSpare |= keepsSpare;
            return null;
        }

        var spread = planning.Health.GetSpread(shard.Collection);
        if (ChooseTarget(shard, spread) is not { } target)
        {
            return null;
        }

        return new Option(
            shard,
            target,
            RankTarget(shard, spread, target),
            IsTargetInNeed: IsInNeed(spread, target),
            UsesLastSpare: !keepsSpare,
            IsTargetThrottled: Evaluate(shard, target) == Verdict.Throttle,
            MovesLeader: shard.LeaderId == donor.Id);
    }

    private Candidate? ChooseTarget(Shard shard, CollectionSpread spread)
    {
        // A target whose excess is 1 below the donor's leaves the collection as even as before. A gap of 2 improves it.
        var minExcessGap = balancesTotalCounts ? 1 : 2;
        var maxExcess = spread.GetExcess(donor.Id) - minExcessGap;
        if (!planning.CanPlanMove(shard))
        {
            return null;
        }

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

        var belowShareRank = isBusy ? BusyBelowShareRank : IdleBelowShareRank;
        return (belowShareRank, target.RelativeLoad, isBusy);
    }

    // Whether the target must get a replica whatever other moves are made: it has the lowest load in its zone or, when
    // one collection is balanced, less than its share.
    private bool IsInNeed(CollectionSpread spread, Candidate target) => balancesTotalCounts
        ? target.RelativeLoad == target.Rack.Zone.LeastLoaded.RelativeLoad
        : spread.GetExcess(target.Id) < 0;

    private bool IsBusy(Shard shard, Candidate target) =>
        planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id, target.Worker);

    // The deciders throttle a busy target, and also a target whose disk space other moves use up.
    private Verdict Evaluate(Shard shard, Candidate target) =>
        planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, donor.Id);

    private bool MaySkippedShardBeBetter(Option best)
    {
        var mayFindTargetInNeed = skippedBusyShard && !best.IsTargetInNeed;
        var mayKeepSpare = skippedShardThatKeepsSpare && best.UsesLastSpare;
        return mayFindTargetInNeed || mayKeepSpare;
    }

    private sealed record Option(
        Shard Shard,
        Candidate Target,
        (int ExcessRank, UInt128 Load, bool IsBusy) TargetRank,
        bool IsTargetInNeed,
        bool UsesLastSpare,
        bool IsTargetThrottled,
        bool MovesLeader)
    {
        public bool IsIdeal => IsTargetInNeed && !UsesLastSpare && !IsTargetThrottled && !MovesLeader;

        public bool IsBetterThan(Option other)
        {
            if (UsesLastSpare != other.UsesLastSpare)
            {
                return !UsesLastSpare;
            }

            if (TargetRank != other.TargetRank)
            {
                return TargetRank.CompareTo(other.TargetRank) < 0;
            }

            // Moving a follower avoids an election.
            return !MovesLeader && other.MovesLeader;
        }
    }
}
