using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Finds the best balancing move for one donor: which of its replicas to move, and where.</summary>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
/// <param name="evensTotals">
/// True to even out the workers' totals without spreading any collection worse. False to spread a collection better.
/// </param>
internal sealed class BalancingSearch(MovePlanning planning, Candidate donor, bool evensTotals)
{
    private const int MaxOptions = 32;

    // The shards of a collection have consecutive ids and similar targets, so a few of them are enough.
    private const int MaxOptionsPerCollection = 8;

    private bool isShardWithSparesBusy;

    /// <summary>Whether a move may be possible, or a better one, once other moves have finished.</summary>
    public bool IsThrottled { get; private set; }

    /// <summary>Returns the best move among the given shards of the donor; null if there is none or it must wait.</summary>
    public (Shard Shard, Candidate Target)? Find(IEnumerable<Shard> shards)
    {
        Option? best = null;
        var (optionCount, run) = (0, (Collection: "", Length: 0));
        foreach (var shard in shards)
        {
            if (run == (shard.Collection, MaxOptionsPerCollection) || FindOption(shard) is not { } option)
            {
                continue;
            }

            best = best is null || option.Rank.CompareTo(best.Rank) < 0 ? option : best;
            run = (shard.Collection, evensTotals && run.Collection == shard.Collection ? run.Length + 1 : 1);
            if (++optionCount == MaxOptions || option is { IsSure: true, UsesLastSpare: false, IsBusy: false, MovesLeader: false })
            {
                break;
            }
        }

        // Waiting costs less than a move that has to be corrected later.
        IsThrottled |= best?.IsBusy == true;
        var mayImprove = best is not null && planning.Context.EnforcesMoveLimits && ((IsThrottled && !best.IsSure) || (isShardWithSparesBusy && best.UsesLastSpare));
        return best is null || best.IsBusy || mayImprove ? null : (best.Shard, best.Target);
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

        var spread = planning.Health.GetSpread(shard.Collection);
        var maxExcess = spread.GetExcess(donor.Id) - (evensTotals ? 1 : 2);
        if (!planning.CanPlanMove(shard) || planning.Targets.FindForBalancing(shard, donor, evensTotals, CanReceive) is not { } target)
        {
            return null;
        }

        if (IsBusy(target) || (!evensTotals && !IsSure(target)))
        {
            target = planning.Targets.Improve(shard, donor.Id, target, GetRank, CanReceive);
        }

        return new Option(
            shard,
            target,
            GetRank(target),
            IsSure(target),
            UsesLastSpare: !keepsSpare,
            IsBusy: planning.Evaluate(target.Worker, shard, MoveKind.Rebalance, donor.Id) == Verdict.Throttle,
            MovesLeader: shard.LeaderId == donor.Id);

        bool CanReceive(Candidate candidate) => spread.GetExcess(candidate.Id) <= maxExcess
            && (!evensTotals || donor.CanOffloadTo(candidate))
            && planning.MayBalance(shard, donor.Id, candidate.Worker)
            && planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, donor.Id) != Verdict.No;

        bool IsBusy(Candidate candidate) => planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id, candidate.Worker);

        bool IsSure(Candidate candidate) =>
            evensTotals ? candidate.RelativeLoad == candidate.Rack.Zone.LeastLoaded.RelativeLoad : spread.GetExcess(candidate.Id) < 0;

        // Every worker below its share must get a replica anyway, so among these a free one comes first.
        (int, UInt128, bool) GetRank(Candidate candidate) => (
            evensTotals ? 0 : spread.GetExcess(candidate.Id) is >= 0 and var excess ? excess : IsBusy(candidate) ? -1 : -2,
            candidate.RelativeLoad,
            IsBusy(candidate));
    }

    // IsSure means that the target needs a replica whatever else moves.
    private sealed record Option(Shard Shard, Candidate Target, (int Excess, UInt128 Load, bool IsBusy) TargetRank, bool IsSure, bool UsesLastSpare, bool IsBusy, bool MovesLeader)
    {
        // Moving a follower avoids an election.
        public (bool, (int, UInt128, bool), bool) Rank => (UsesLastSpare, TargetRank, MovesLeader);
    }
}
