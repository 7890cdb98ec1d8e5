using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds the best balancing move for one donor. Each movable shard and its best target make a
/// <see cref="BalancingOption"/>, and the best option wins. A <em>busy</em> shard must wait for other moves, so it is
/// skipped.
/// </summary>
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

    private readonly BalancingTargets targets = new(planning, donor, balancesTotalCounts);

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

    private bool MaySkippedShardBeBetter(BalancingOption best)
    {
        // A target is in need if it has less than its share or, when totals are evened out, the lowest load in its
        // zone. It must get a replica anyway, so there is no point in waiting for another target.
        var mayFindTargetInNeed = skippedBusyShard && !best.IsTargetInNeed;
        var mayKeepSpare = skippedShardThatKeepsSpare && best.UsesLastSpare;
        return mayFindTargetInNeed || mayKeepSpare;
    }

    private BalancingOption? FindBestOption(IEnumerable<Shard> shards)
    {
        BalancingOption? best = null;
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

    private BalancingOption? FindOption(Shard shard)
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

        return targets.FindOption(shard, usesLastSpare: !keepsSpare);
    }
}
