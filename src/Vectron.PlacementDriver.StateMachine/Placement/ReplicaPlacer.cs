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

    private ReplicaPlacer(CandidatePool pool, Func<ulong, Shard?> findShard)
    {
        this.pool = pool;
        this.findShard = findShard;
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
        if (featureLevel >= FeatureLevels.CollectionSpread)
        {
            ImmutableArray<Worker> workersById = [.. workers.OrderBy(worker => worker.Id)];
            var shares = new FairShares(workersById, getCapacity, replicationFactor, featureLevel);
            spread = new CollectionSpread(shares, siblings, shardCount + siblings.Count);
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
            candidate.AddReplicaSet(replicas);
            pool.AddReplica(candidate);
        }

        return (replicas, Explain(chosen, replicationFactor));
    }

    private List<Candidate> ChooseWorkers(int replicationFactor)
    {
        var chosen = new List<Candidate>(replicationFactor);
        var candidatesToReset = new List<Candidate>();
        while (chosen.Count < replicationFactor && ChooseNext(chosen) is { } next)
        {
            LoadExistingReplicaSets(next);
            chosen.Add(next);
            if (chosen.Count < replicationFactor)
            {
                RaiseSharedShardCounts(next, candidatesToReset);
            }
        }

        // The counts only break ties among this shard's workers. The next shard starts from 0.
        foreach (var candidate in candidatesToReset)
        {
            candidate.SharedShardCount = 0;
        }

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

    private static bool WinsTie(Candidate candidate, Candidate against)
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
        if (candidate.SharedShardCount != against.SharedShardCount)
        {
            return candidate.SharedShardCount < against.SharedShardCount;
        }

        return candidate.Id < against.Id;
    }

    // Tells a candidate which workers hold each of its existing shards. To limit the cost, old shards are skipped.
    private void LoadExistingReplicaSets(Candidate candidate)
    {
        if (candidate.KnowsExistingReplicaSets)
        {
            return;
        }

        candidate.KnowsExistingReplicaSets = true;
        var heldIds = candidate.Worker.Shards;
        var newestIds = new ulong[Math.Min(heldIds.Count, Candidate.MaxReplicaSets)];
        var position = newestIds.Length;
        foreach (var id in heldIds.Reverse().Take(newestIds.Length))
        {
            newestIds[--position] = id;
        }

        // Most of these records are not in the processor's cache. Short, separate loops let it fetch many at once.
        var shards = Array.ConvertAll(newestIds, findShard.Invoke);
        var replicaSets = Array.ConvertAll(shards, shard => shard is { Retiring: false } ? shard.Replicas : []);
        candidate.ReplicaSets.EnsureCapacity(replicaSets.Length + 1);
        foreach (var replicaSet in replicaSets)
        {
            if (!replicaSet.IsEmpty)
            {
                candidate.AddReplicaSet(replicaSet);
            }
        }
    }

    // Raises the count of every candidate that shares shards with the worker that was just chosen. For example, if that
    // is worker 1 with shards on {1, 2, 3} and {1, 2, 4}, the count of worker 2 grows by two, and those of workers 3
    // and 4 by one. So only the chosen workers need to know their replica sets.
    private void RaiseSharedShardCounts(Candidate justChosen, List<Candidate> candidatesToReset)
    {
        foreach (var replicaSet in justChosen.ReplicaSets)
        {
            foreach (var workerId in replicaSet)
            {
                if (workerId != justChosen.Id && pool.Find(workerId) is { } candidate)
                {
                    candidate.SharedShardCount++;
                    candidatesToReset.Add(candidate);
                }
            }
        }
    }

    // The first replica of a group tends to become its leader. So sort by id, then rotate the list to start with the
    // worker that has been the first replica least often.
    private static ImmutableArray<ulong> OrderReplicas(List<Candidate> chosen)
    {
        if (chosen.Count == 0)
        {
            return [];
        }

        var firstId = chosen.MinBy(candidate => (candidate.FirstReplicaCount, candidate.Id))!.Id;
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
