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
/// A donor is <em>throttled</em> if its move must wait for other moves. It is not tried again in this plan.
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
    private readonly SortedSet<DonorRank> donors = [];

    // The donors that were tried and must wait for other moves, best first.
    private readonly List<DonorRank> throttledDonors = [];

    // A donor needs at least this excess. After a move the value is stale: it may be too low, and let too many pass.
    private long minDonorExcess;
    private bool isMinDonorExcessStale;

    private CollectionBalancer(MovePlanning planning, Collection collection)
    {
        this.planning = planning;
        this.collection = collection;
        spread = planning.Health.GetSpread(collection.Name);
        targets = planning.Health.GetMatchingWorkers(collection.Placement).GetMoveTargets(MoveKind.Rebalance);
        RefreshMinDonorExcess();
    }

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
            TryBestDonor(shardsByWorker);
        }
    }

    private void RefreshMinDonorExcess()
    {
        // The sum is a long, because the lowest excess is int.MaxValue if there are no targets.
        minDonorExcess = (long)spread.FindLowestExcess(targets) + EvenCollectionGoal.Instance.MinExcessGap;
        isMinDonorExcessStale = false;
    }

    private void CollectDonors()
    {
        foreach (var holder in spread.FindHoldersWithExcess(minDonorExcess))
        {
            if (planning.Pool.Find(holder.WorkerId) is { } donor)
            {
                donors.Add(GetRank(donor));
            }
        }
    }

    private DonorRank GetRank(Candidate donor) => new(spread.GetExcess(donor.Id), donor.RelativeLoad, donor.Id);

    private bool IsWorthTrying(DonorRank donor)
    {
        if (planning.MustStopBalancing || throttledDonors.Count >= MaxThrottledDonors)
        {
            return false;
        }

        var isBalanced = donor.Excess < minDonorExcess;
        return !isBalanced && !MustYieldToThrottledDonor(donor);
    }

    // A move could fill the target that a throttled donor is waiting for. So a donor goes ahead only if it must give up
    // a replica in any case, or if it ties with the best throttled donor.
    private bool MustYieldToThrottledDonor(DonorRank donor)
    {
        if (throttledDonors.Count == 0)
        {
            return false;
        }

        var mayGoAhead = donor.Excess > UnavoidableExcess || donor.TiesWith(throttledDonors[0]);
        return !mayGoAhead;
    }

    private void TryBestDonor(ILookup<ulong, Shard> shardsByWorker)
    {
        var rank = donors.Max;
        var donor = planning.Pool.Find(rank.Id)!;
        var result = FindMove(donor, shardsByWorker);
        if (result.Move is { } move)
        {
            planning.AddMove(move.Shard, MoveKind.Rebalance, donor.Id, move.Target, ExplainMove(donor));
            isMinDonorExcessStale = true;
            donors.Remove(rank);
            donors.Add(GetRank(donor));
            return;
        }

        // The collection may be balanced by now. If it is not, this donor gets one more try.
        if (isMinDonorExcessStale)
        {
            RefreshMinDonorExcess();
            return;
        }

        donors.Remove(rank);
        if (result.IsThrottled)
        {
            throttledDonors.Add(rank);
        }
    }

    private MoveSearchResult FindMove(Candidate donor, ILookup<ulong, Shard> shardsByWorker) =>
        planning.ShouldTry(donor.Id)
            ? new BalancingSearch(planning, donor, EvenCollectionGoal.Instance).Find(shardsByWorker[donor.Id])
            : MoveSearchResult.None;

    private CodedMessage ExplainMove(Candidate donor) => MessageCode.PlanLopsidedCollection.With(
        donor.Id, spread.GetCount(donor.Id), collection.Name, spread.GetShare(donor.Id));

    private static ILookup<ulong, Shard> GroupByWorker(IEnumerable<Shard> shards) => shards
        .SelectMany(shard => shard.Replicas, (shard, id) => (Shard: shard, WorkerId: id))
        .ToLookup(replica => replica.WorkerId, replica => replica.Shard);
}
