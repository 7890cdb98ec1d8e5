using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Spreads each collection evenly over its workers, because some collections are much busier than others. Replicas move
/// from donors with a high excess to workers with a low excess. A worker's excess is the number of replicas that it
/// holds beyond its share (see <see cref="CollectionSpread"/>).
/// </summary>
internal static class CollectionBalancer
{
    // Planning for a collection stops once this many donors must wait for other moves. The remaining donors would most
    // likely have to wait too.
    private const int MaxThrottledDonors = 16;

    // The target's excess must be this much lower than the donor's. Otherwise replicas would move back and forth.
    private const int MinExcessGap = 2;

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
            spread.FindHoldersWithExcess((long)lowestExcess + MinExcessGap)
                .Select(holder => planning.Pool.Find(holder.WorkerId)).OfType<Candidate>().Select(GetRank));
        if (donors.Count == 0)
        {
            return false;
        }

        var shardsByWorker = GroupByWorker(planning.Health.GetShards(collection));
        var throttled = new List<(int Excess, UInt128 Load, ulong Id)>();
        var isLowestExcessCurrent = true;
        while (donors.Count > 0 && !planning.IsBalancingLimitReached && throttled.Count < MaxThrottledDonors)
        {
            var next = donors.Max;
            var isBalanced = next.Excess - MinExcessGap < lowestExcess;
            var isBetterDonorWaiting = throttled.Count > 0
                && (throttled[0].Excess, throttled[0].Load) != (next.Excess, next.Load);
            // Shares are rounded down, so an excess of 1 is fair. Such a donor leaves the targets to a better one.
            var mustWait = next.Excess < 2 && isBetterDonorWaiting;
            if (isBalanced || mustWait)
            {
                break;
            }

            donors.Remove(next);
            var donor = planning.Pool.Find(next.Id)!;
            var search = new BalancingSearch(planning, donor, evensTotals: false);
            if (planning.ShouldTry(donor.Id) && search.Find(shardsByWorker[donor.Id]) is var (shard, target))
            {
                planning.Add(shard, MoveKind.Rebalance, donor.Id, target, ExplainMove(collection, spread, donor));
                donors.Add(GetRank(donor));
                isLowestExcessCurrent = false;
            }
            else if (!isLowestExcessCurrent)
            {
                // The planned moves may have raised the lowest excess. Recompute it, and try this donor again.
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

    private static CodedMessage ExplainMove(Collection collection, CollectionSpread spread, Candidate donor) =>
        MessageCode.PlanLopsidedCollection.With(
            donor.Id, spread.GetCount(donor.Id), collection.Name, spread.GetShare(donor.Id));

    private static ILookup<ulong, Shard> GroupByWorker(IEnumerable<Shard> shards) => shards
        .SelectMany(shard => shard.Replicas, (shard, id) => (Shard: shard, WorkerId: id))
        .ToLookup(replica => replica.WorkerId, replica => replica.Shard);
}
