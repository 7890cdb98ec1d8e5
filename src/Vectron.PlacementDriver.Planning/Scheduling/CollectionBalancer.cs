using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Spreads each collection evenly over its workers, because some collections are much busier than others. Replicas move
/// from sources with a high excess to workers with a low excess. A worker's excess is the number of replicas that it
/// holds beyond its share (see <see cref="CollectionSpread"/>).
/// </summary>
/// <remarks>
/// Each step plans one move for the best source: the source with the highest excess, and among those the most loaded.
/// A source is <em>throttled</em> if its move must wait for other moves. It is not tried again in this plan.
/// </remarks>
internal sealed class CollectionBalancer
{
    // Planning for a collection stops once this many sources must wait for other moves. The remaining sources would
    // most likely have to wait too.
    private const int MaxThrottledSources = 16;

    // Shares are rounded down, so some workers must hold one replica beyond their share.
    private const int UnavoidableExcess = 1;

    private readonly MovePlanning planning;
    private readonly CandidatePool candidates;
    private readonly Collection collection;
    private readonly CollectionSpread spread;
    private readonly Topology targets;

    // The sources that are still to be tried. The best source is the maximum.
    private readonly SortedSet<SourceRank> sources = [];

    // The sources that were tried and must wait for other moves, best first.
    private readonly List<SourceRank> throttledSources = [];

    // A source needs at least this excess. After a move the value is stale: it may be too low, and let too many pass.
    private long minSourceExcess;
    private bool isMinSourceExcessStale;

    private CollectionBalancer(MovePlanning planning, Pool pool, Collection collection)
    {
        this.planning = planning;
        candidates = planning.GetCandidates(pool);
        this.collection = collection;
        spread = planning.Health.GetSpread(collection.Name);
        targets = planning.Health.GetMatchingWorkers(collection.Placement).GetMoveTargets(MoveKind.Rebalance);
        RefreshMinSourceExcess();
    }

    /// <summary>Plans the moves for the collections of a pool.</summary>
    /// <param name="planning">The plan.</param>
    /// <param name="pool">The pool.</param>
    /// <param name="isThrottled">Whether some moves must wait for others.</param>
    public static void Plan(MovePlanning planning, Pool pool, out bool isThrottled)
    {
        isThrottled = false;
        foreach (var collection in pool.Collections.Where(each => planning.Focus?.Contains(each.Name) ?? true))
        {
            if (planning.MustStopBalancing)
            {
                return;
            }

            // If each replica has a worker to itself, the collection cannot be spread any wider.
            if (collection.Routes.ShardIds.Any(planning.CanCopySafely)
                && planning.Health.GetSpread(collection.Name).HasSharedWorker)
            {
                var balancer = new CollectionBalancer(planning, pool, collection);
                balancer.Balance();
                isThrottled |= balancer.throttledSources.Count > 0;
            }
        }
    }

    private void Balance()
    {
        CollectSources();
        if (sources.Count == 0)
        {
            return;
        }

        var shardsByWorker = GroupByWorker(planning.Health.GetShards(collection));
        while (sources.Count > 0 && IsWorthTrying(sources.Max))
        {
            TryBestSource(shardsByWorker);
        }
    }

    private void RefreshMinSourceExcess()
    {
        // The sum is a long, because the lowest excess is int.MaxValue if there are no targets.
        minSourceExcess = (long)spread.FindLowestExcess(targets) + EvenCollectionGoal.Instance.MinExcessGap;
        isMinSourceExcessStale = false;
    }

    private void CollectSources()
    {
        foreach (var holder in spread.FindHoldersWithExcess(minSourceExcess))
        {
            if (candidates.Find(holder.WorkerId) is { } source)
            {
                sources.Add(GetRank(source));
            }
        }
    }

    private SourceRank GetRank(Candidate source) => new(spread.GetExcess(source.Id), source.RelativeLoad, source.Id);

    private bool IsWorthTrying(SourceRank source)
    {
        if (planning.MustStopBalancing || throttledSources.Count >= MaxThrottledSources)
        {
            return false;
        }

        var isBalanced = source.Excess < minSourceExcess;
        return !isBalanced && !MustYieldToThrottledSource(source);
    }

    // A move could fill the target that a throttled source is waiting for. So a source goes ahead only if it must give
    // up a replica in any case, or if it ties with the best throttled source.
    private bool MustYieldToThrottledSource(SourceRank source)
    {
        if (throttledSources.Count == 0)
        {
            return false;
        }

        var mayGoAhead = source.Excess > UnavoidableExcess || source.TiesWith(throttledSources[0]);
        return !mayGoAhead;
    }

    private void TryBestSource(ILookup<ulong, Shard> shardsByWorker)
    {
        var rank = sources.Max;
        var source = candidates.Find(rank.Id)!;
        var result = FindMove(source, shardsByWorker);
        if (result.Move is { } move)
        {
            planning.AddMove(move.Shard, MoveKind.Rebalance, source.Id, move.Target, ExplainMove(source));
            isMinSourceExcessStale = true;
            sources.Remove(rank);
            sources.Add(GetRank(source));
            return;
        }

        // The collection may be balanced by now. If it is not, this source gets one more try.
        if (isMinSourceExcessStale)
        {
            RefreshMinSourceExcess();
            return;
        }

        sources.Remove(rank);
        if (result.IsThrottled)
        {
            throttledSources.Add(rank);
        }
    }

    private MoveSearchResult FindMove(Candidate source, ILookup<ulong, Shard> shardsByWorker) =>
        planning.ShouldTry(source.Id)
            ? new BalancingSearch(planning, source, EvenCollectionGoal.Instance).Find(shardsByWorker[source.Id])
            : MoveSearchResult.None;

    private CodedMessage ExplainMove(Candidate source) => MessageCode.PlanLopsidedCollection.With(
        source.Id, spread.GetCount(source.Id), collection.Name, spread.GetShare(source.Id));

    private static ILookup<ulong, Shard> GroupByWorker(IEnumerable<Shard> shards) => shards
        .SelectMany(shard => shard.Replicas, (shard, id) => (Shard: shard, WorkerId: id))
        .ToLookup(replica => replica.WorkerId, replica => replica.Shard);
}
