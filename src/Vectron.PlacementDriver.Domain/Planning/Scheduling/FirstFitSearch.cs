using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Finds the first possible balancing move for one source. From <see cref="Upgrades.FeatureLevels.CollectionSpread"/>
/// on, <see cref="BalancingSearch"/> is used instead.
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="source">The worker that gives up a replica.</param>
internal sealed class FirstFitSearch(MovePlanning planning, Candidate source)
{
    // The source's role in a shard's group.
    private enum Role
    {
        Follower,
        Leader,
    }

    // Whether a shard would still have a spare worker after a move.
    private enum Spare
    {
        Kept,
        UsedUp,
    }

    public MoveSearchResult Find()
    {
        // Prefer a shard that will still have a spare worker after the move, even if that means waiting.
        var result = FindPreferringFollowers(Spare.Kept);
        return result.IsNone ? FindPreferringFollowers(Spare.UsedUp) : result;
    }

    // Moving a follower avoids an election, but that is not worth waiting for.
    private MoveSearchResult FindPreferringFollowers(Spare spare)
    {
        var followerResult = FindFirst(spare, Role.Follower);
        if (followerResult.Move is not null)
        {
            return followerResult;
        }

        var leaderResult = FindFirst(spare, Role.Leader);
        return leaderResult.IsNone ? followerResult : leaderResult;
    }

    private MoveSearchResult FindFirst(Spare spare, Role role)
    {
        var isAnyThrottled = false;
        foreach (var id in source.Worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            var isWanted = GetSourceRole(shard) == role && IsMovable(shard) && GetSpareAfterMove(shard) == spare;
            if (isWanted && planning.CanCopySafely(id))
            {
                var result = FindMove(shard);
                if (result.Move is not null)
                {
                    return result;
                }

                isAnyThrottled |= result.IsThrottled;
            }
        }

        return isAnyThrottled ? MoveSearchResult.Throttled : MoveSearchResult.None;
    }

    private Role GetSourceRole(Shard shard) => shard.LeaderId == source.Id ? Role.Leader : Role.Follower;

    private bool IsMovable(Shard shard) =>
        shard.Replicas.Contains(source.Id) && MoveStartRule.IsIntact(planning.Snapshot, shard);

    private Spare GetSpareAfterMove(Shard shard) =>
        SpareWorkerDecider.HasSpareAfterMove(planning.Context, shard) ? Spare.Kept : Spare.UsedUp;

    private MoveSearchResult FindMove(Shard shard)
    {
        if (planning.HasPendingMove(shard) || planning.IsAtAnyMoveLimit(shard, MoveKind.Rebalance, source.Id))
        {
            return MoveSearchResult.Throttled;
        }

        if (!planning.CanPlanMove(shard))
        {
            return MoveSearchResult.None;
        }

        var (readyTarget, throttledTarget) = SearchTargets(shard);
        if (throttledTarget is not null && IsWorthWaitingFor(throttledTarget, readyTarget))
        {
            return MoveSearchResult.Throttled;
        }

        return readyTarget is null ? MoveSearchResult.None : MoveSearchResult.Found(shard, readyTarget);
    }

    // Wait for a less loaded target instead of using a worse target now.
    private static bool IsWorthWaitingFor(Candidate throttledTarget, Candidate? readyTarget) =>
        readyTarget is null || throttledTarget.CompareLoad(readyTarget) < 0;

    // Returns a target that can take the replica now, and the first target that must wait for other moves.
    private (Candidate? Ready, Candidate? FirstThrottled) SearchTargets(Shard shard)
    {
        Candidate? firstThrottled = null;
        var ready = planning.Targets.FindForBalancing(shard, source, mustBeLighter: true, isAcceptable: candidate =>
        {
            if (!source.CanOffloadTo(candidate))
            {
                return false;
            }

            var verdict = planning.Evaluate(candidate.Worker, shard, MoveKind.Rebalance, source.Id);
            if (verdict == Verdict.Throttle)
            {
                firstThrottled ??= candidate;
            }

            return verdict == Verdict.Yes;
        });
        return (ready, firstThrottled);
    }
}
