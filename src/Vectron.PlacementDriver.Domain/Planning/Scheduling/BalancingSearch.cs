using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Finds the best balancing move for one donor: which of its replicas to move, and where.</summary>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
/// <param name="evensTotals">
/// The goal of the move. True: even out the workers' total replica counts, without making any collection less even.
/// False: bring the workers closer to their shares of one collection.
/// </param>
internal sealed class BalancingSearch(MovePlanning planning, Candidate donor, bool evensTotals)
{
    private const int MaxOptions = 32;

    // The shards of a collection have consecutive ids and similar targets, so a few of them are enough.
    private const int MaxOptionsPerCollection = 8;

    // Whether the search skipped a busy shard that would still have a spare worker after a move.
    private bool isShardWithSparesBusy;

    /// <summary>Whether a move may be possible, or a better one, once other moves have finished.</summary>
    public bool IsThrottled { get; private set; }

    /// <summary>Returns the best move among the given shards of the donor; null if there is none or it must wait.</summary>
    public (Shard Shard, Candidate Target)? Find(IEnumerable<Shard> shards)
    {
        if (FindBestOption(shards) is not { } best)
        {
            return null;
        }

        if (best.MustWait)
        {
            IsThrottled = true;
            return null;
        }

        // Wait if a shard that is busy now may allow a better move. Waiting costs less than a move that has to be
        // corrected later.
        var mayFindTargetInNeed = IsThrottled && !best.NeedsReplica;
        var mayKeepSpare = isShardWithSparesBusy && best.UsesLastSpare;
        var mayImprove = mayFindTargetInNeed || mayKeepSpare;
        return planning.Context.EnforcesMoveLimits && mayImprove ? null : (best.Shard, best.Target);
    }

    private Option? FindBestOption(IEnumerable<Shard> shards)
    {
        Option? best = null;
        var optionCount = 0;
        var lastCollection = "";
        var optionsInCollection = 0;
        foreach (var shard in shards)
        {
            var isSameCollection = shard.Collection == lastCollection;
            var hasEnoughOfCollection = isSameCollection && optionsInCollection == MaxOptionsPerCollection;
            if (hasEnoughOfCollection || FindOption(shard) is not { } option)
            {
                continue;
            }

            if (best is null || option.Rank.CompareTo(best.Rank) < 0)
            {
                best = option;
            }

            optionCount++;
            lastCollection = shard.Collection;

            // The limit per collection applies only to evening out totals. Otherwise all shards are of one collection.
            optionsInCollection = evensTotals && isSameCollection ? optionsInCollection + 1 : 1;
            var isIdeal = option is { NeedsReplica: true, UsesLastSpare: false, MustWait: false, MovesLeader: false };
            if (optionCount == MaxOptions || isIdeal)
            {
                break;
            }
        }

        return best;
    }

    private Option? FindOption(Shard shard)
    {
        planning.Budget.CountStep();
        if (shard.Retiring
            || !shard.Replicas.Contains(donor.Id)
            || !planning.CanCopySafely(shard.Id)
            || !MoveStartRule.IsIntact(planning.Snapshot, shard))
        {
            return null;
        }

        var keepsSpare = planning.Health.GetMatchingWorkers(shard).KeepsSpareWorker(shard);
        if (planning.HasPendingMove(shard) || planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id))
        {
            IsThrottled = true;
            isShardWithSparesBusy |= keepsSpare;
            return null;
        }

        return ChooseTarget(shard, keepsSpare);
    }

    private Option? ChooseTarget(Shard shard, bool keepsSpare)
    {
        var spread = planning.Health.GetSpread(shard.Collection);

        // A worker's excess is what it holds beyond its share of the collection. If the target's excess is lower than
        // the donor's by 1, the move leaves the collection as even as before. If it is lower by 2, the move improves
        // it.
        var maxExcess = spread.GetExcess(donor.Id) - (evensTotals ? 1 : 2);
        if (!planning.CanPlanMove(shard))
        {
            return null;
        }

        if (planning.Targets.FindForBalancing(shard, donor, evensTotals, CanReceive) is not { } target)
        {
            return null;
        }

        if (IsBusy(target) || HasItsShare(target))
        {
            target = planning.Targets.Improve(shard, donor.Id, target, GetRank, CanReceive);
        }

        return new Option(
            shard,
            target,
            GetRank(target),
            NeedsReplica(target),
            UsesLastSpare: !keepsSpare,
            MustWait: planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, donor.Id) == Verdict.Throttle,
            MovesLeader: shard.LeaderId == donor.Id);

        bool CanReceive(Candidate candidate) => spread.GetExcess(candidate.Id) <= maxExcess
            && IsLightEnough(candidate)
            && planning.MayBalance(shard, donor.Id, candidate.Worker)
            && planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, donor.Id) != Verdict.No;

        bool IsLightEnough(Candidate candidate) => !evensTotals || donor.CanOffloadTo(candidate);

        bool HasItsShare(Candidate candidate) => !evensTotals && !NeedsReplica(candidate);

        bool IsBusy(Candidate candidate) =>
            planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id, candidate.Worker);

        bool NeedsReplica(Candidate candidate) => evensTotals
            ? candidate.RelativeLoad == candidate.Rack.Zone.LeastLoaded.RelativeLoad
            : spread.GetExcess(candidate.Id) < 0;

        (int Excess, UInt128 Load, bool IsBusy) GetRank(Candidate candidate)
        {
            var isBusy = IsBusy(candidate);
            var excessRank = evensTotals ? 0 : RankExcess(spread.GetExcess(candidate.Id), isBusy);
            return (excessRank, candidate.RelativeLoad, isBusy);
        }
    }

    private static int RankExcess(int excess, bool isBusy)
    {
        if (excess >= 0)
        {
            return excess;
        }

        // Every worker below its share must get a replica anyway. So these workers rank equally, except that an idle
        // worker comes before a busy worker.
        return isBusy ? -1 : -2;
    }

    // A possible move. NeedsReplica means that the target must get a replica whatever other moves are made.
    // MustWait means that other moves use up a concurrency limit or the target's disk space. IsBusy covers only limits.
    private sealed record Option(
        Shard Shard,
        Candidate Target,
        (int Excess, UInt128 Load, bool IsBusy) TargetRank,
        bool NeedsReplica,
        bool UsesLastSpare,
        bool MustWait,
        bool MovesLeader)
    {
        // The option with the lowest rank wins. On a tie, a follower moves, because that avoids an election.
        public (bool UsesLastSpare, (int Excess, UInt128 Load, bool IsBusy) TargetRank, bool MovesLeader) Rank =>
            (UsesLastSpare, TargetRank, MovesLeader);
    }
}
