using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Reduces the query load of workers that cannot transfer leadership. Queries go to a shard's leader, so the planner
/// moves the leader's replica from the overloaded worker, the source, to a target. Both are identified by their
/// positions in <see cref="candidates"/>.
/// </summary>
/// <remarks>
/// If that move alone would unbalance the two workers' replicas or bytes, they swap: the target gives the source a
/// follower's replica of another shard, which brings no queries with it.
/// </remarks>
internal sealed partial class LoadPlanner
{
    private bool TryMoveQueriesAway(int source)
    {
        // LeaderPlanner relieves a worker that can transfer leadership.
        if (GetWorker(source).Capabilities.Contains(WorkerCapability.LeaderTransfer))
        {
            return false;
        }

        var busiestShards = FindBusiestShards(source);
        foreach (var target in queryLoads.Ascending.Take(MaxTargetsToTry))
        {
            foreach (var (shard, queryRate) in busiestShards)
            {
                if (TryMoveLeader(shard, queryRate, source, target))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private (Shard Shard, long QueryRate)[] FindBusiestShards(int source)
    {
        var minQueryRate = GetMinLoadToMove(queryLoads, source);
        return
        [
            .. FindMovableShards(source, shard => Leads(source, shard))
                .Select(shard => (Shard: shard, QueryRate: loadMap.GetMilliQueryRate(shard.Id)))
                .Where(entry => entry.QueryRate >= minQueryRate)
                .Where(entry => queryLoads.CanSpare(source, entry.QueryRate))
                .OrderByDescending(entry => entry.QueryRate)
                .ThenBy(entry => entry.Shard.Id)
                .Take(MaxShardsToTry),
        ];
    }

    private bool TryMoveLeader(Shard shard, long queryRate, int source, int target)
    {
        var canMove = target != source
            && CanEveryPossibleLeaderTakeLoad(shard, queryRate, source, target)
            && MayMoveBetween(shard, source, target);
        if (!canMove)
        {
            return false;
        }

        var staysBalancedWithoutSwap = SourceHasOneMoreReplica(source, target)
            && KeepsCollectionSpread(shard, source, target)
            && KeepsBytesBalanced(source, target, loadMap.GetBytes(shard.Id));
        if (staysBalancedWithoutSwap)
        {
            PlanMove(shard, source, target, ExplainQueryOverload(source, shard));
            return true;
        }

        if (FindFollowerToSwap(shard, source, target) is { } followerShard)
        {
            PlanSwap(shard, followerShard, source, target, ExplainQueryOverload(source, shard));
            return true;
        }

        return false;
    }

    // When the leader's replica moves away, any member may become the next leader and receive the shard's queries.
    private bool CanEveryPossibleLeaderTakeLoad(Shard shard, long queryRate, int source, int target)
    {
        if (!queryLoads.ImprovesBalance(source, target, queryRate))
        {
            return false;
        }

        foreach (var member in FindOtherMembersInPool(shard, except: source))
        {
            if (!queryLoads.ImprovesBalance(source, member, queryRate))
            {
                return false;
            }
        }

        return true;
    }

    private Shard? FindFollowerToSwap(Shard leaderShard, int source, int target)
    {
        foreach (var followerShard in FindMovableShards(target, shard => !Leads(target, shard)))
        {
            if (followerShard.Id == leaderShard.Id)
            {
                continue;
            }

            var netMovedBytes = loadMap.GetBytes(leaderShard.Id) - loadMap.GetBytes(followerShard.Id);
            var isPartner = KeepsBytesBalanced(source, target, netMovedBytes)
                && MayMoveBetween(followerShard, from: target, to: source)
                && MayMoveTogether(leaderShard, followerShard, source, target);
            if (isPartner)
            {
                return followerShard;
            }
        }

        return null;
    }

    // The moved bytes are negative if a swap gives the source more bytes than it takes away.
    private bool KeepsBytesBalanced(int source, int target, long movedBytes) => movedBytes switch
    {
        > 0 => byteLoads.CanAccept(target, movedBytes),
        < 0 => byteLoads.CanAccept(source, -movedBytes),
        0 => true,
    };

    private CodedMessage ExplainQueryOverload(int source, Shard shard)
    {
        var code = loadMap.IsHot(shard.Id) ? MessageCode.PlanHotShard : MessageCode.PlanQueries;
        var sourceRate = Wording.FormatQueryRate(queryLoads[source]);
        var fairShare = Wording.FormatQueryRate(queryLoads.GetFairShare(source));
        var shardRate = Wording.FormatQueryRate(loadMap.GetMilliQueryRate(shard.Id));
        return code.With(GetWorkerId(source), sourceRate, fairShare, shardRate, shard.Id);
    }
}
