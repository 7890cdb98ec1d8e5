using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Chooses workers for the replicas of new shards. Where possible, the replicas of a shard go to different zones, or at
/// least to different racks or hosts. Among the workers that remain, those furthest below their share of the collection
/// come first, and then those with the lowest load relative to their capacity.
/// </summary>
internal sealed class ReplicaPlacer
{
    private readonly CandidatePool pool;
    private readonly Func<ulong, Shard?> findShard;

    // While a shard is placed: how many shards each candidate shares with the workers chosen so far, added up. The
    // counts are at the candidates' positions in the pool.
    private readonly int[] sharedShardCounts;

    private ReplicaPlacer(CandidatePool pool, Func<ulong, Shard?> findShard)
    {
        this.pool = pool;
        this.findShard = findShard;
        sharedShardCounts = new int[pool.Count];
    }

    /// <summary>Places the shards of one collection.</summary>
    /// <param name="workers">The workers that may get replicas, in any order.</param>
    /// <param name="shardCount">The number of shards, at least 1.</param>
    /// <param name="replicationFactor">Replicas wanted per shard. A shard gets fewer when there are fewer workers.</param>
    /// <param name="findShard">Finds the shards that the workers already hold.</param>
    /// <param name="countReplicas">Returns how many replicas a worker will hold when all moves are done.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <param name="allWorkers">All workers of the cluster, for estimating unknown sizes; null if there are no others.</param>
    /// <param name="siblings">The collection's other shards; null for a new collection.</param>
    /// <returns>One replica set per shard; the sets are empty when there is no worker.</returns>
    public static ImmutableArray<ReplicaSet> Place(
        ImmutableArray<Worker> workers,
        int shardCount,
        int replicationFactor,
        Func<ulong, Shard?> findShard,
        Func<Worker, int> countReplicas,
        int featureLevel = FeatureLevels.Newest,
        IEnumerable<Worker>? allWorkers = null,
        IReadOnlyCollection<Shard>? siblings = null)
    {
        allWorkers ??= workers;
        siblings ??= [];
        var getCapacity = WorkerCapacity.ChooseCapacityFunction(workers, allWorkers, featureLevel);

        // The spread tells how far each worker is from its share of the collection. Earlier levels ignore shares.
        CollectionSpread? spread = null;
        if (featureLevel >= Level4.CollectionSpread)
        {
            ImmutableArray<Worker> workersById = [.. workers.OrderBy(worker => worker.Id)];
            var shares = new FairShares(workersById, getCapacity, replicationFactor, featureLevel);
            spread = new CollectionSpread(() => shares, siblings, shardCount + siblings.Count);
        }

        var candidates = new CandidatePool(workers, countReplicas, getCapacity, featureLevel, spread);
        var placer = new ReplicaPlacer(candidates, findShard);
        var sets = ImmutableArray.CreateBuilder<ReplicaSet>(shardCount);
        var previousReason = CodedMessage.Empty;
        for (var i = 0; i < shardCount; i++)
        {
            var (replicas, reason) = placer.PlaceShard(replicationFactor);
            if (reason.Equals(previousReason))
            {
                // Consecutive shards with equal explanations share one message instance, which saves memory.
                reason = previousReason;
            }

            sets.Add(new ReplicaSet(replicas, reason));
            previousReason = reason;
        }

        return sets.MoveToImmutable();
    }

    private (ImmutableArray<ulong> Replicas, CodedMessage Reason) PlaceShard(int replicationFactor)
    {
        var chosen = ChooseWorkers(replicationFactor);
        var replicas = OrderReplicas(chosen);
        foreach (var candidate in chosen)
        {
            candidate.Partners!.Add(replicas);
            pool.AddReplica(candidate);
        }

        return (replicas, Explain(chosen, replicationFactor));
    }

    private List<Candidate> ChooseWorkers(int replicationFactor)
    {
        var chosen = new List<Candidate>(replicationFactor);
        while (chosen.Count < replicationFactor && ChooseNext(chosen) is { } next)
        {
            next.Partners ??= LoadPartners(next);
            chosen.Add(next);
            if (chosen.Count < replicationFactor)
            {
                next.Partners.AddTo(sharedShardCounts);
            }
        }

        // The counts only break ties among this shard's workers. The next shard starts from 0.
        Array.Clear(sharedShardCounts);
        return chosen;
    }

    // The pool compares failure domains, shares and loads. WinsTie decides among candidates that are equal in those.
    private Candidate? ChooseNext(List<Candidate> chosen)
    {
        Candidate? best = null;
        foreach (var candidate in pool.FindTiesForNewShard(chosen))
        {
            if (best is null || WinsTie(candidate, against: best))
            {
                best = candidate;
            }
        }

        return best;
    }

    private bool WinsTie(Candidate candidate, Candidate against)
    {
        // Prefer large zones. With enough zones, each gets at most one replica of a shard, so a large zone that is
        // skipped now cannot make up for it with later shards.
        if (candidate.Rack.Zone.CandidateCount != against.Rack.Zone.CandidateCount)
        {
            return candidate.Rack.Zone.CandidateCount > against.Rack.Zone.CandidateCount;
        }

        // The same holds for large hosts.
        if (candidate.Host?.CandidateCount != against.Host?.CandidateCount)
        {
            return candidate.Host?.CandidateCount > against.Host?.CandidateCount;
        }

        // Each pair of workers should have few shards in common. Then, if two workers fail at once, few shards lose two
        // replicas, and no collection depends on a single set of workers.
        var sharedCount = sharedShardCounts[pool.IndexOf(candidate.Id)];
        var otherSharedCount = sharedShardCounts[pool.IndexOf(against.Id)];
        if (sharedCount != otherSharedCount)
        {
            return sharedCount < otherSharedCount;
        }

        return candidate.Id < against.Id;
    }

    // Finds the workers that hold a candidate's existing shards. To limit the cost, old shards are skipped.
    private RecentPartners LoadPartners(Candidate candidate)
    {
        var heldIds = candidate.Worker.ShardIds.AsSpan();
        var newestIds = heldIds[Math.Max(0, heldIds.Length - RecentPartners.MaxReplicaSets)..].ToArray();

        // Most of these records are not in the processor's cache. Short, separate loops let it fetch many at once.
        var shards = Array.ConvertAll(newestIds, findShard.Invoke);
        var replicaSets = Array.ConvertAll(shards, shard => shard is { Retiring: false } ? shard.Replicas : []);
        var partners = new RecentPartners(pool, candidate.Id, expectedSetCount: replicaSets.Length + 1);
        foreach (var replicaSet in replicaSets)
        {
            if (!replicaSet.IsEmpty)
            {
                partners.Add(replicaSet);
            }
        }

        return partners;
    }

    // The first replica of a group tends to become its leader. So sort by id, then rotate the list to start with the
    // worker that has been the first replica least often.
    private static ImmutableArray<ulong> OrderReplicas(List<Candidate> chosen)
    {
        if (chosen.Count == 0)
        {
            return [];
        }

        var firstId = chosen.MinBy(candidate => (candidate.Partners!.FirstReplicaCount, candidate.Id))!.Id;
        var ids = chosen.Select(candidate => candidate.Id).Order();
        return [.. ids.Where(id => id >= firstId), .. ids.Where(id => id < firstId)];
    }

    private CodedMessage Explain(List<Candidate> chosen, int replicationFactor)
    {
        var inNamedZones = chosen.Where(candidate => candidate.Worker.Location.Zone.Length > 0);
        var zoneCount = inNamedZones.Select(candidate => candidate.Rack.Zone).Distinct().Count();
        var code = ChooseMessageCode(hasAllReplicas: chosen.Count >= replicationFactor, hasZones: zoneCount > 0);
        return code.With(chosen.Count, replicationFactor, pool.Count, zoneCount);
    }

    private static MessageCode ChooseMessageCode(bool hasAllReplicas, bool hasZones)
    {
        if (hasAllReplicas)
        {
            return hasZones ? MessageCode.ReplicasPlacedInZones : MessageCode.ReplicasPlaced;
        }

        return hasZones ? MessageCode.FewerReplicasPlacedInZones : MessageCode.FewerReplicasPlaced;
    }
}
