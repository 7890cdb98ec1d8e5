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
                if (target == donor || !CanEveryPossibleLeaderTakeLoad(shard, donor, target, weight) || !IsAllowed(shard, donor, target))
                {
                    continue;
                }

                if (DonorHasOneMoreReplica(donor, target) && KeepsSpread(shard, donor, target) && KeepsBytesBalanced(donor, target, loadMap.GetBytes(shard.Id)))
                {
                    PlanMoveOrSwap(shard, null, donor, target, ExplainQueryOverload(donor, shard));
                    return true;
                }

                var lightShard = FindMovableShards(target, swapShard => swapShard.LeaderId != GetWorkerId(target)).FirstOrDefault(swapShard =>
                    swapShard.Id != shard.Id
                    && KeepsBytesBalanced(donor, target, loadMap.GetBytes(shard.Id) - loadMap.GetBytes(swapShard.Id))
                    && IsAllowed(swapShard, target, donor)
                    && CanSwap(shard, swapShard, donor, target));
                if (lightShard is not null)
                {
                    PlanMoveOrSwap(shard, lightShard, donor, target, ExplainQueryOverload(donor, shard));
                    return true;
                }
            }
        }

        return false;
    }

    // When the leader's replica moves away, any member may become the next leader and receive the shard's queries.
    private bool CanEveryPossibleLeaderTakeLoad(Shard shard, int donor, int target, long weight) => queryLoads.ImprovesBalance(donor, target, weight)
        && shard.Replicas.All(id => workerIndex.IndexOf(id) is var nextLeader && (nextLeader == donor || nextLeader < 0 || queryLoads.ImprovesBalance(donor, nextLeader, weight)));

    private bool KeepsBytesBalanced(int donor, int target, long movedBytes) =>
        (movedBytes <= 0 || byteLoads.CanAccept(target, movedBytes)) && (movedBytes >= 0 || byteLoads.CanAccept(donor, -movedBytes));

    private CodedMessage ExplainQueryOverload(int donor, Shard shard) =>
        (loadMap.IsHot(shard.Id) ? MessageCode.PlanHotShard : MessageCode.PlanQueries).With(
            GetWorkerId(donor), Wording.FormatQueryRate(queryLoads[donor]), Wording.FormatQueryRate(queryLoads.GetFairShare(donor)), Wording.FormatQueryRate(loadMap.GetMilliQueryRate(shard.Id)), shard.Id);
}
