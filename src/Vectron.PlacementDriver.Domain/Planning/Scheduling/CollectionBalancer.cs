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

    // Shares are rounded down, so some workers must hold one replica beyond their share.
    private const int UnavoidableExcess = 1;

    private readonly MovePlanning planning;
    private readonly Collection collection;
    private readonly CollectionSpread spread;
    private readonly Topology targets;

    // The donors that are still to be tried. The best donor is the maximum.
    private readonly SortedSet<Donor> donors = [];

    // The donors that were tried and must wait for other moves, best first.
    private readonly List<Donor> throttledDonors = [];

    // The lowest excess among the targets; negative if one is below its share. It is stale, and may be too low, once
    // another move has been planned.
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
    private long MinDonorExcess => (long)lowestExcess + EvenCollectionGoal.Instance.MinExcessGap;

    /// <summary>Plans the moves for all collections.</summary>
    /// <param name="planning">The plan.</param>
    /// <param name="isThrottled">Whether some moves must wait for others.</param>
    public static void Plan(MovePlanning planning, out bool isThrottled)
    {
        isThrottled = false;
        foreach (var collection in planning.Snapshot.Collections.Values)
        {
            if (planning.MustStopBalancing)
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
        while (donors.Count > 0 && IsWorthTrying(donors.Max))
        {
            var best = donors.Max;
            var donor = planning.Pool.Find(best.Id)!;
            var result = FindMove(donor, shardsByWorker);
            if (result.Move is { } move)
            {
                planning.AddMove(move.Shard, MoveKind.Rebalance, donor.Id, move.Target, ExplainMove(donor));
                isLowestExcessStale = true;

                // The donor competes again, with its new excess and load.
                donors.Remove(best);
                AddDonor(donor);
            }
            else if (isLowestExcessStale)
            {
                // The collection may be balanced by now. If it is not, the next round tries the same donor again.
                lowestExcess = spread.FindLowestExcess(targets);
                isLowestExcessStale = false;
            }
            else
            {
                SetAside(best, result.IsThrottled);
            }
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

    private void AddDonor(Candidate donor) =>
        donors.Add(new Donor(spread.GetExcess(donor.Id), donor.RelativeLoad, donor.Id));

    private bool IsWorthTrying(Donor donor)
    {
        if (planning.MustStopBalancing || throttledDonors.Count >= MaxThrottledDonors)
        {
            return false;
        }

        var isBalanced = donor.Excess < MinDonorExcess;
        return !isBalanced && !MustYieldToThrottledDonor(donor);
    }

    // A move could fill the target that a throttled donor is waiting for. So a donor goes ahead only if it must give up
    // a replica in any case, or if it ties with the best throttled donor.
    private bool MustYieldToThrottledDonor(Donor donor)
    {
        if (throttledDonors.Count == 0)
        {
            return false;
        }

        var mayGoAhead = donor.Excess > UnavoidableExcess || donor.TiesWith(throttledDonors[0]);
        return !mayGoAhead;
    }

    private MoveSearchResult FindMove(Candidate donor, ILookup<ulong, Shard> shardsByWorker) =>
        planning.ShouldTry(donor.Id)
            ? new BalancingSearch(planning, donor, EvenCollectionGoal.Instance).Find(shardsByWorker[donor.Id])
            : MoveSearchResult.None;

    private void SetAside(Donor donor, bool isThrottled)
    {
        donors.Remove(donor);
        if (isThrottled)
        {
            throttledDonors.Add(donor);
        }
    }

    private CodedMessage ExplainMove(Candidate donor) => MessageCode.PlanLopsidedCollection.With(
        donor.Id, spread.GetCount(donor.Id), collection.Name, spread.GetShare(donor.Id));

    private static ILookup<ulong, Shard> GroupByWorker(IEnumerable<Shard> shards) => shards
        .SelectMany(shard => shard.Replicas, (shard, id) => (Shard: shard, WorkerId: id))
        .ToLookup(replica => replica.WorkerId, replica => replica.Shard);

    // A donor's excess and load at the time when it was added to the set. The greater donor is the better one.
    private readonly record struct Donor(int Excess, UInt128 Load, ulong Id) : IComparable<Donor>
    {
        public bool TiesWith(Donor other) => Excess == other.Excess && Load == other.Load;

        public int CompareTo(Donor other) => (Excess, Load, Id).CompareTo((other.Excess, other.Load, other.Id));
    }
}
