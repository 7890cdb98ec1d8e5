using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Reduces the query load of workers that cannot transfer leadership. Queries go to a shard's leader, so the planner
/// moves the leader's replica to another worker.
/// </summary>
internal sealed partial class LoadPlanner
{
    private bool TryMoveQueriesAway(int donor)
    {
        var worker = planning.Pool.All[donor].Worker;
        if (worker.Capabilities.Contains(WorkerCapability.LeaderTransfer))
        {
            return false;
        }

        var minWeight = Math.Max(queryLoads.GetFairShare(donor) / MinMoveDivisor, 1);
        var heavyShards = FindMovableShards(donor, shard => shard.LeaderId == worker.Id)
            .Select(shard => (Shard: shard, Weight: loadMap.GetMilliQueryRate(shard.Id)))
            .Where(entry => entry.Weight >= minWeight && queryLoads.CanSpare(donor, entry.Weight))
            .OrderByDescending(entry => entry.Weight).ThenBy(entry => entry.Shard.Id)
            .Take(MaxShardsToTry).ToArray();
        foreach (var target in queryLoads.Ascending.Take(MaxTargetsToTry))
        {
            foreach (var (shard, weight) in heavyShards)
            {
                var canMove = target != donor
                    && CanEveryPossibleLeaderTakeLoad(shard, donor, target, weight)
                    && IsAllowed(shard, donor, target);
                if (!canMove)
                {
                    continue;
                }

                var needsNoSwap = DonorHasOneMoreReplica(donor, target)
                    && KeepsSpread(shard, donor, target)
                    && KeepsBytesBalanced(donor, target, loadMap.GetBytes(shard.Id));
                if (needsNoSwap)
                {
                    PlanMoveOrSwap(shard, lightShard: null, donor, target, ExplainQueryOverload(donor, shard));
                    return true;
                }

                if (FindFollowerToSwap(shard, donor, target) is { } lightShard)
                {
                    PlanMoveOrSwap(shard, lightShard, donor, target, ExplainQueryOverload(donor, shard));
                    return true;
                }
            }
        }

        return false;
    }

    private Shard? FindFollowerToSwap(Shard shard, int donor, int target)
    {
        return FindMovableShards(target, other => other.LeaderId != GetWorkerId(target)).FirstOrDefault(IsPartner);

        bool IsPartner(Shard other) =>
            other.Id != shard.Id
            && KeepsBytesBalanced(donor, target, loadMap.GetBytes(shard.Id) - loadMap.GetBytes(other.Id))
            && IsAllowed(other, from: target, to: donor)
            && CanSwap(shard, other, donor, target);
    }

    // When the leader's replica moves away, any member may become the next leader and receive the shard's queries.
    private bool CanEveryPossibleLeaderTakeLoad(Shard shard, int donor, int target, long weight)
    {
        return queryLoads.ImprovesBalance(donor, target, weight) && shard.Replicas.All(CanTakeLoad);

        bool CanTakeLoad(ulong workerId)
        {
            var position = workerIndex.IndexOf(workerId);
            var isOutsidePool = position < 0;
            return position == donor || isOutsidePool || queryLoads.ImprovesBalance(donor, position, weight);
        }
    }

    private bool KeepsBytesBalanced(int donor, int target, long movedBytes) => movedBytes switch
    {
        > 0 => byteLoads.CanAccept(target, movedBytes),
        < 0 => byteLoads.CanAccept(donor, -movedBytes),
        0 => true,
    };

    private CodedMessage ExplainQueryOverload(int donor, Shard shard) =>
        (loadMap.IsHot(shard.Id) ? MessageCode.PlanHotShard : MessageCode.PlanQueries).With(
            GetWorkerId(donor), Wording.FormatQueryRate(queryLoads[donor]), Wording.FormatQueryRate(queryLoads.GetFairShare(donor)), Wording.FormatQueryRate(loadMap.GetMilliQueryRate(shard.Id)), shard.Id);
}
