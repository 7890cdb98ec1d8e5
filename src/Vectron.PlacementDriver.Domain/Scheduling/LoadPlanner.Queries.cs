using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Moves query load off workers that cannot transfer leadership.</summary>
internal sealed partial class LoadPlanner
{
    private bool MoveQueriesAway(int donor)
    {
        var worker = planning.Pool.All[donor].Worker;
        if (worker.Capabilities.Contains(WorkerCapability.LeaderTransfer))
        {
            return false;
        }

        var minWeight = Math.Max(queries.ShareOf(donor) / MinMoveDivisor, 1);
        var offers = FindMovableShards(donor, shard => shard.LeaderId == worker.Id)
            .Select(shard => (Shard: shard, Weight: map.MilliQueriesOf(shard.Id)))
            .Where(offer => offer.Weight >= minWeight && queries.CanSpare(donor, offer.Weight))
            .OrderByDescending(offer => offer.Weight).ThenBy(offer => offer.Shard.Id)
            .Take(MaxShards).ToArray();
        foreach (var target in queries.Ascending.Take(MaxTargets))
        {
            foreach (var (shard, weight) in offers)
            {
                if (target == donor || !AllPossibleLeadersFit(shard, donor, target, weight) || !IsAllowed(shard, donor, target))
                {
                    continue;
                }

                if (HasOneMoreReplica(donor, target) && KeepsBytesEven(donor, target, map.BytesOf(shard.Id)))
                {
                    Move(shard, null, donor, target, ExplainQueries(donor, shard));
                    return true;
                }

                var light = FindMovableShards(target, swapShard => swapShard.LeaderId != IdOf(target)).FirstOrDefault(swapShard =>
                    swapShard.Id != shard.Id
                    && KeepsBytesEven(donor, target, map.BytesOf(shard.Id) - map.BytesOf(swapShard.Id))
                    && IsAllowed(swapShard, target, donor)
                    && HasRoomForBoth(shard, swapShard, donor, target));
                if (light is not null)
                {
                    Move(shard, light, donor, target, ExplainQueries(donor, shard));
                    return true;
                }
            }
        }

        return false;
    }

    // Any member may be the next leader.
    private bool AllPossibleLeadersFit(Shard shard, int donor, int target, long weight) => queries.ImprovesBalance(donor, target, weight)
        && shard.Replicas.All(id => index.IndexOf(id) is var nextLeader && (nextLeader == donor || nextLeader < 0 || queries.ImprovesBalance(donor, nextLeader, weight)));

    private bool KeepsBytesEven(int donor, int target, long weight) =>
        (weight <= 0 || bytes.Fits(target, weight)) && (weight >= 0 || bytes.Fits(donor, -weight));

    private CodedMessage ExplainQueries(int donor, Shard shard) =>
        (map.IsHot(shard.Id) ? MessageCode.PlanHotShard : MessageCode.PlanQueries).With(
            IdOf(donor), Wording.Rate(queries[donor]), Wording.Rate(queries.ShareOf(donor)), Wording.Rate(map.MilliQueriesOf(shard.Id)), shard.Id);
}
