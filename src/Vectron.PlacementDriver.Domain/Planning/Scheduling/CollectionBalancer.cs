using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Spreads each collection over its workers, because load comes by collection. A replica moves only to a worker whose
/// excess is lower by at least two (see <see cref="CollectionSpread"/>), so these moves come to an end.
/// </summary>
internal static class CollectionBalancer
{
    // In a large cluster, the remaining donors would most likely fail for the same reason.
    private const int MaxThrottledDonors = 16;

    /// <summary>Plans the moves for all collections.</summary>
    /// <returns>Whether some moves must wait for others.</returns>
    public static bool Plan(MovePlanning planning)
    {
        var isThrottled = false;
        foreach (var collection in planning.Snapshot.Collections.Values.TakeWhile(_ => !planning.IsBalancingLimitReached))
        {
            isThrottled |= Plan(planning, collection);
        }

        return isThrottled;
    }

    private static bool Plan(MovePlanning planning, Collection collection)
    {
        if (!collection.Routes.ShardIds.Any(planning.CanCopySafely))
        {
            return false;
        }

        var spread = planning.Health.GetSpread(collection.Name);
        var targets = planning.Health.GetMatchingWorkers(collection.Placement).GetMoveTargets(MoveKind.Rebalance);
        var lowestExcess = spread.FindLowestExcess(targets);
        var donors = new SortedSet<(int Excess, UInt128 Load, ulong Id)>(
            spread.FindHoldersWithExcess(lowestExcess + 2L).Select(holder => planning.Pool.Find(holder.WorkerId)).OfType<Candidate>().Select(GetRank));
        if (donors.Count == 0)
        {
            return false;
        }

        var shardsByWorker = planning.Health.GetShards(collection).SelectMany(shard => shard.Replicas, (shard, id) => (shard, id)).ToLookup(replica => replica.id, replica => replica.shard);
        var (throttled, isLowestExcessCurrent) = (new List<(int Excess, UInt128 Load, ulong Id)>(), true);
        while (donors.Count > 0 && donors.Max is var next && next.Excess - 2 >= lowestExcess && !planning.IsBalancingLimitReached && throttled.Count < MaxThrottledDonors)
        {
            // A worker with an excess of 1 gives up a replica only if no better donor is waiting.
            if (next.Excess < 2 && throttled is [var first, ..] && (first.Excess, first.Load) != (next.Excess, next.Load))
            {
                break;
            }

            donors.Remove(next);
            var donor = planning.Pool.Find(next.Id)!;
            var search = new BalancingSearch(planning, donor, evensTotals: false);
            if (planning.ShouldTry(donor.Id) && search.Find(shardsByWorker[donor.Id]) is var (shard, target))
            {
                planning.Add(
                    shard, MoveKind.Rebalance, donor.Id, target, MessageCode.PlanLopsidedCollection.With(donor.Id, spread.GetCount(donor.Id), collection.Name, spread.GetShare(donor.Id)));
                donors.Add(GetRank(donor));
                isLowestExcessCurrent = false;
            }
            else if (!isLowestExcessCurrent)
            {
                (lowestExcess, isLowestExcessCurrent) = (spread.FindLowestExcess(targets), true);
                donors.Add(next);
            }
            else if (search.IsThrottled)
            {
                throttled.Add(next);
            }
        }

        return throttled.Count > 0;

        (int, UInt128, ulong) GetRank(Candidate candidate) => (spread.GetExcess(candidate.Id), candidate.RelativeLoad, candidate.Id);
    }
}
