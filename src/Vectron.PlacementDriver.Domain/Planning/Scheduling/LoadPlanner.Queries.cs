using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Reduces the query load of workers that cannot transfer leadership. Queries go to a shard's leader, so the planner
/// moves the leader's replica from the overloaded worker, the donor, to a target. Both are identified by their
/// positions in <see cref="MovePlanning.Pool"/>.
/// </summary>
/// <remarks>
/// If that move alone would unbalance the two workers' replicas or bytes, they swap: the target gives the donor a
/// follower's replica of another shard, which brings no queries with it.
/// </remarks>
internal sealed partial class LoadPlanner
{
    private bool TryMoveQueriesAway(int donor)
    {
        // LeaderPlanner relieves a worker that can transfer leadership.
        if (GetWorker(donor).Capabilities.Contains(WorkerCapability.LeaderTransfer))
        {
            return false;
        }

        var busiestShards = FindBusiestShards(donor);
        foreach (var target in queryLoads.Ascending.Take(MaxTargetsToTry))
        {
            foreach (var (shard, queryRate) in busiestShards)
            {
                if (TryMoveLeader(shard, queryRate, donor, target))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private (Shard Shard, long QueryRate)[] FindBusiestShards(int donor)
    {
        var minQueryRate = GetMinLoadToMove(queryLoads, donor);
        return
        [
            .. FindMovableShards(donor, shard => Leads(donor, shard))
                .Select(shard => (Shard: shard, QueryRate: loadMap.GetMilliQueryRate(shard.Id)))
                .Where(entry => entry.QueryRate >= minQueryRate)
                .Where(entry => queryLoads.CanSpare(donor, entry.QueryRate))
                .OrderByDescending(entry => entry.QueryRate)
                .ThenBy(entry => entry.Shard.Id)
                .Take(MaxShardsToTry),
        ];
    }

    private bool TryMoveLeader(Shard shard, long queryRate, int donor, int target)
    {
        var canMove = target != donor
            && CanEveryPossibleLeaderTakeLoad(shard, queryRate, donor, target)
            && MayMoveBetween(shard, donor, target);
        if (!canMove)
        {
            return false;
        }

        var staysBalancedWithoutSwap = DonorHasOneMoreReplica(donor, target)
            && KeepsCollectionSpread(shard, donor, target)
            && KeepsBytesBalanced(donor, target, loadMap.GetBytes(shard.Id));
        if (staysBalancedWithoutSwap)
        {
            PlanMove(shard, donor, target, ExplainQueryOverload(donor, shard));
            return true;
        }

        if (FindFollowerToSwap(shard, donor, target) is { } followerShard)
        {
            PlanSwap(shard, followerShard, donor, target, ExplainQueryOverload(donor, shard));
            return true;
        }

        return false;
    }

    // When the leader's replica moves away, any member may become the next leader and receive the shard's queries.
    private bool CanEveryPossibleLeaderTakeLoad(Shard shard, long queryRate, int donor, int target)
    {
        if (!queryLoads.ImprovesBalance(donor, target, queryRate))
        {
            return false;
        }

        foreach (var member in FindOtherMembersInPool(shard, except: donor))
        {
            if (!queryLoads.ImprovesBalance(donor, member, queryRate))
            {
                return false;
            }
        }

        return true;
    }

    private Shard? FindFollowerToSwap(Shard leaderShard, int donor, int target)
    {
        foreach (var followerShard in FindMovableShards(target, shard => !Leads(target, shard)))
        {
            if (followerShard.Id == leaderShard.Id)
            {
                continue;
            }

            var netMovedBytes = loadMap.GetBytes(leaderShard.Id) - loadMap.GetBytes(followerShard.Id);
            var isPartner = KeepsBytesBalanced(donor, target, netMovedBytes)
                && MayMoveBetween(followerShard, from: target, to: donor)
                && MayMoveTogether(leaderShard, followerShard, donor, target);
            if (isPartner)
            {
                return followerShard;
            }
        }

        return null;
    }

    // The moved bytes are negative if a swap gives the donor more bytes than it takes away.
    private bool KeepsBytesBalanced(int donor, int target, long movedBytes) => movedBytes switch
    {
        > 0 => byteLoads.CanAccept(target, movedBytes),
        < 0 => byteLoads.CanAccept(donor, -movedBytes),
        0 => true,
    };

    private CodedMessage ExplainQueryOverload(int donor, Shard shard)
    {
        var code = loadMap.IsHot(shard.Id) ? MessageCode.PlanHotShard : MessageCode.PlanQueries;
        var donorRate = Wording.FormatQueryRate(queryLoads[donor]);
        var fairShare = Wording.FormatQueryRate(queryLoads.GetFairShare(donor));
        var shardRate = Wording.FormatQueryRate(loadMap.GetMilliQueryRate(shard.Id));
        return code.With(GetWorkerId(donor), donorRate, fairShare, shardRate, shard.Id);
    }
}
