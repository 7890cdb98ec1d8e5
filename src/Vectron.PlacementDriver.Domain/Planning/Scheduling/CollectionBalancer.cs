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
/// <remarks>
/// Each step plans one move for the best donor: the donor with the highest excess, and among those the most loaded.
/// A donor is <em>throttled</em> if its move must wait for other moves. It is then set aside for the rest of the plan.
/// </remarks>
internal sealed class CollectionBalancer
{
    // Planning for a collection stops once this many donors must wait for other moves. The remaining donors would most
    // likely have to wait too.
    private const int MaxThrottledDonors = 16;

    // The target's excess must be this much lower than the donor's. Otherwise replicas would move back and forth.
    private const int MinExcessGap = 2;

    private readonly MovePlanning planning;
    private readonly Collection collection;
    private readonly CollectionSpread spread;
    private readonly Topology targets;

    // The donors that are still to be tried. The best donor is the maximum.
    private readonly SortedSet<(int Excess, UInt128 Load, ulong Id)> donors = [];

    // The donors that were tried and must wait for other moves, best first.
    private readonly List<(int Excess, UInt128 Load, ulong Id)> throttledDonors = [];

    // The lowest excess among the targets. It is stale, and may be too low, once another move has been planned.
    private int lowestExcess;
    private bool isLowestExcessStale;

    private CollectionBalancer(MovePlanning planning, Collection collection)
    {
        this.planning = planning;
        this.collection = collection;
        spread = planning.Health.GetSpread(collection.Name);
        targets = planning.Health.GetMatchingWorkers(collection.Placement).GetMoveTargets(MoveKind.Rebalance);
        lowestExcess = spread.FindLowestExcess(targets);
    }

    // The sum is a long, because the lowest excess is int.MaxValue if there are no targets.
    private long MinDonorExcess => (long)lowestExcess + MinExcessGap;

    /// <summary>Plans the moves for all collections.</summary>
    /// <param name="planning">The plan.</param>
    /// <param name="isThrottled">Whether some moves must wait for others.</param>
    public static void Plan(MovePlanning planning, out bool isThrottled)
    {
        isThrottled = false;
        foreach (var collection in planning.Snapshot.Collections.Values)
        {
            if (planning.IsBalancingLimitReached)
            {
                return;
            }

            if (collection.Routes.ShardIds.Any(planning.CanCopySafely))
            {
                var balancer = new CollectionBalancer(planning, collection);
                balancer.Balance();
                isThrottled |= balancer.throttledDonors.Count > 0;
            }
        }
    }

    private void Balance()
    {
        CollectDonors();
        if (donors.Count == 0)
        {
            return;
        }

        var shardsByWorker = GroupByWorker(planning.Health.GetShards(collection));
        while (donors.Count > 0 && ShouldTryBestDonor())
        {
            PlanForBestDonor(shardsByWorker);
        }
    }

    private void CollectDonors()
    {
        foreach (var holder in spread.FindHoldersWithExcess(MinDonorExcess))
        {
            if (planning.Pool.Find(holder.WorkerId) is { } donor)
            {
                AddDonor(donor);
            }
        }
    }

    private void AddDonor(Candidate donor) => donors.Add((spread.GetExcess(donor.Id), donor.RelativeLoad, donor.Id));

    private bool ShouldTryBestDonor()
    {
        if (planning.IsBalancingLimitReached || throttledDonors.Count >= MaxThrottledDonors)
        {
            return false;
        }

        var best = donors.Max;
        var isBalanced = best.Excess < MinDonorExcess;
        return !isBalanced && !MustYieldToThrottledDonor(best.Excess, best.Load);
    }

    // A donor that could keep its replicas must not take a target that a better donor is waiting for.
    private bool MustYieldToThrottledDonor(int excess, UInt128 load)
    {
        if (throttledDonors.Count == 0)
        {
            return false;
        }

        // Shares are rounded down, so some workers must hold one replica beyond their share.
        var couldKeepReplicas = excess <= 1;
        var bestThrottled = throttledDonors[0];
        var isEquallyGood = excess == bestThrottled.Excess && load == bestThrottled.Load;
        return couldKeepReplicas && !isEquallyGood;
    }

    private void PlanForBestDonor(ILookup<ulong, Shard> shardsByWorker)
    {
        var best = donors.Max;
        donors.Remove(best);

        var donor = planning.Pool.Find(best.Id)!;
        var search = new BalancingSearch(planning, donor, balancesTotalCounts: false);
        var found = planning.ShouldTry(donor.Id) ? search.Find(shardsByWorker[donor.Id]) : null;
        if (found is { } move)
        {
            planning.Add(move.Shard, MoveKind.Rebalance, donor.Id, move.Target, ExplainMove(donor));
            isLowestExcessStale = true;

            // The donor competes again, with its new excess and load.
            AddDonor(donor);
            return;
        }

        if (isLowestExcessStale)
        {
            // Perhaps there was no move because the collection is balanced by now. The next step checks that with a
            // fresh value, and otherwise tries this donor again.
            lowestExcess = spread.FindLowestExcess(targets);
            isLowestExcessStale = false;
            donors.Add(best);
            return;
        }

        // The donor has no further move in this plan, so it is not put back.
        if (search.IsThrottled)
        {
            throttledDonors.Add(best);
        }
    }

    private CodedMessage ExplainMove(Candidate donor) => MessageCode.PlanLopsidedCollection.With(
        donor.Id, spread.GetCount(donor.Id), collection.Name, spread.GetShare(donor.Id));

    private static ILookup<ulong, Shard> GroupByWorker(IEnumerable<Shard> shards) => shards
        .SelectMany(shard => shard.Replicas, (shard, id) => (Shard: shard, WorkerId: id))
        .ToLookup(replica => replica.WorkerId, replica => replica.Shard);
}
