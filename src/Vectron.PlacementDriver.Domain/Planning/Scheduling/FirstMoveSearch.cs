using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds the first possible balancing move for one donor. From <see cref="Upgrades.FeatureLevels.CollectionSpread"/>
/// on, <see cref="BalancingSearch"/> is used instead.
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="donor">The worker that gives up a replica.</param>
internal sealed class FirstMoveSearch(MovePlanning planning, Candidate donor)
{
    /// <summary>Becomes true as soon as the search skips a move that must wait for other moves.</summary>
    public bool IsThrottled { get; private set; }

    /// <summary>Returns a move; null if there is none or it must wait.</summary>
    public (Shard Shard, Candidate Target)? Find()
    {
        // Prefer a shard that will still have a spare worker after the move, even if that means waiting.
        var move = FindPreferringFollowers(keepsSpareWorker: true);
        if (move is not null || IsThrottled)
        {
            return move;
        }

        return FindPreferringFollowers(keepsSpareWorker: false);
    }

    // Moving a follower avoids an election.
    private (Shard Shard, Candidate Target)? FindPreferringFollowers(bool keepsSpareWorker) =>
        FindFirst(keepsSpareWorker, isDonorLeader: false) ?? FindFirst(keepsSpareWorker, isDonorLeader: true);

    // Both arguments are exact filters: with isDonorLeader false, the shards that the donor leads are skipped.
    private (Shard Shard, Candidate Target)? FindFirst(bool keepsSpareWorker, bool isDonorLeader)
    {
        foreach (var id in donor.Worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (IsLedByDonor(shard) != isDonorLeader)
            {
                continue;
            }

            var isMovable = shard.Replicas.Contains(donor.Id) && MoveStartRule.IsIntact(planning.Snapshot, shard);
            if (!isMovable)
            {
                continue;
            }

            if (WouldKeepSpareWorker(shard) != keepsSpareWorker)
            {
                continue;
            }

            if (planning.CanCopySafely(id) && FindTarget(shard) is { } target)
            {
                return (shard, target);
            }
        }

        return null;
    }

    private bool IsLedByDonor(Shard shard) => shard.LeaderId == donor.Id;

    // The move itself uses up one spare worker as its target.
    private bool WouldKeepSpareWorker(Shard shard) =>
        SpareWorkerDecider.CountSpareWorkers(planning.Context, shard) >= 2;

    private Candidate? FindTarget(Shard shard)
    {
        if (planning.HasPendingMove(shard) || planning.IsMoveThrottled(shard, MoveKind.Rebalance, donor.Id))
        {
            IsThrottled = true;
            return null;
        }

        if (!planning.CanPlanMove(shard))
        {
            return null;
        }

        var (readyTarget, throttledTarget) = SearchTargets(shard);
        if (throttledTarget is not null && IsWorthWaitingFor(throttledTarget, readyTarget))
        {
            IsThrottled = true;
            return null;
        }

        return readyTarget;
    }

    // Wait for a less loaded target instead of using a worse target now.
    private static bool IsWorthWaitingFor(Candidate throttledTarget, Candidate? readyTarget) =>
        readyTarget is null || throttledTarget.CompareLoad(readyTarget) < 0;

    // Returns a target that can take the replica now, and the first target that must wait for other moves.
    private (Candidate? Ready, Candidate? FirstThrottled) SearchTargets(Shard shard)
    {
        Candidate? firstThrottled = null;
        var ready = planning.Targets.FindForBalancing(shard, donor, mustBeLighter: true, canReceive: candidate =>
        {
            if (!donor.CanOffloadTo(candidate))
            {
                return false;
            }

            var verdict = planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, donor.Id);
            if (verdict == Verdict.Throttle)
            {
                firstThrottled ??= candidate;
            }

            return verdict == Verdict.Yes;
        });
        return (ready, firstThrottled);
    }
}
