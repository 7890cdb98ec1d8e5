using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Sorts shards by what stopping some workers would do to them.</summary>
/// <remarks>
/// <see cref="Add"/> asks three questions about each shard on the stopping workers, and adds the shard's id to the
/// matching lists. Does its group keep a majority? Does it keep complete copies? Could other workers replace the
/// stopped replicas? The placement context already excludes the stopping workers as targets.
/// </remarks>
internal sealed class StopTally(PlacementSnapshot snapshot, PlacementContext context, IdDictionary<Worker> stopping)
{
    // These limit the search for replacements. Once the deciders have rejected this many targets over all shards, only
    // a small sample of workers is tried for each further shard.
    private const int MaxRejections = 100_000;
    private const int SampleSize = 4;

    // The predicates are fields, so that they are not allocated again for each shard.
    private readonly Func<ulong, bool> isStopping = stopping.ContainsKey;
    private readonly Func<Worker, bool> isStoppingWorker = worker => stopping.ContainsKey(worker.Id);
    private readonly Predicate<ulong> keepsRunning = id => !stopping.ContainsKey(id);
    private readonly Func<Replica, bool> isLiveAndStopping = each =>
        each.IsLive && stopping.ContainsKey(each.WorkerId);
    private readonly Func<Replica, bool> remains = each => each.TakesPart && !stopping.ContainsKey(each.WorkerId);
    private readonly Func<Replica, bool> remainsIfMaintenanceStopsToo = each =>
        each.TakesPart && !stopping.ContainsKey(each.WorkerId) && !each.Worker!.MayBeStoppedForMaintenance;

    // CheckQuorum fills these lists.
    private readonly List<ulong> alreadyWithoutQuorum = [];
    private readonly List<ulong> losingQuorum = [];
    private readonly List<ulong> losingRedundancy = [];
    private readonly List<ulong> losingQuorumWithMaintenance = [];

    // CheckCopies fills these lists.
    private readonly List<ulong> losingLastCopy = [];
    private readonly List<ulong> keepingOneCopy = [];

    // CheckReplacements fills these lists.
    private readonly List<ulong> keepingSilentReplicas = [];
    private readonly List<ulong> unrepairable = [];

    private int shardCount;
    private int routedCount;
    private int rejectionCount;
    private bool canDrain = true;

    public void Add(Shard shard)
    {
        if (HealthContext.ShouldCheck(shard) && ShardRouter.GetRoute(snapshot, shard).Targets.Any(isStoppingWorker))
        {
            routedCount++;
        }

        var losesHost = !shard.Retiring && shard.Hosts.Any(isStopping);
        if (!losesHost)
        {
            return;
        }

        shardCount++;
        CheckQuorum(shard);
        CheckCopies(shard);
        CheckReplacements(shard);
    }

    public StopForecast ToForecast(ImmutableSortedSet<ulong> workerIds) => new()
    {
        WorkerIds = [.. workerIds],
        ShardCount = shardCount,
        ShardsLosingQuorum = [.. losingQuorum],
        ShardsLosingLastCopy = [.. losingLastCopy],
        ShardsKeepingOneCopy = [.. keepingOneCopy.Except(losingQuorum)],
        CanDrain = canDrain,
        ShardsLosingRedundancy = [.. losingRedundancy],
        ShardsWithoutQuorum = [.. alreadyWithoutQuorum],
        UnrepairableShards = [.. unrepairable],
        ShardsKeepingReplicas = [.. keepingSilentReplicas],
        RoutedShardCount = routedCount,
        LosingQuorumWithMaintenanceCount = losingQuorumWithMaintenance.Count,
        ConflictingWorkerIds = FindConflictingWorkers(),
        Sentences = [],
    };

    // While a member joins or leaves, the group is counted with and without that member. A majority is "possible" if
    // it holds in either count, and "certain" if it holds in both.
    private void CheckQuorum(Shard shard)
    {
        // Count every live member here, even one that takes no part. Otherwise its shard might seem to have no
        // majority to lose, and the stop would be allowed.
        var hasMajorityNow = GroupMajority.IsPossible(snapshot, shard, replica => replica.IsLive);
        if (!hasMajorityNow)
        {
            alreadyWithoutQuorum.Add(shard.Id);
            return;
        }

        if (!GroupMajority.IsCertain(snapshot, shard, remains))
        {
            losingQuorum.Add(shard.Id);
        }
        else if (snapshot.GetReplicas(shard).Any(isLiveAndStopping))
        {
            losingRedundancy.Add(shard.Id);
        }

        // Also assume the loss of workers that are in maintenance, or have sent no heartbeat since it ended.
        if (!GroupMajority.IsCertain(snapshot, shard, remainsIfMaintenanceStopsToo))
        {
            losingQuorumWithMaintenance.Add(shard.Id);
        }
    }

    private void CheckCopies(Shard shard)
    {
        var losesCompleteCopy = false;
        var copiesLeft = 0;
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            var isLiveAndComplete = replica.IsLive && replica.Copy.Allows(Permission.Redundancy);
            if (!isLiveAndComplete)
            {
                continue;
            }

            if (stopping.ContainsKey(replica.WorkerId))
            {
                losesCompleteCopy = true;
            }
            else if (replica.TakesPart)
            {
                copiesLeft++;
            }
        }

        if (!losesCompleteCopy)
        {
            return;
        }

        if (copiesLeft == 0)
        {
            losingLastCopy.Add(shard.Id);
        }
        else if (copiesLeft == 1)
        {
            keepingOneCopy.Add(shard.Id);
        }
    }

    private void CheckReplacements(Shard shard)
    {
        // Each replica on a stopping worker would be the source of a move.
        var sourceIds = shard.Replicas.RemoveAll(keepsRunning);
        if (sourceIds.Any(id => CopyRule.IsKeptWhileSilent(snapshot, shard, id)))
        {
            keepingSilentReplicas.Add(shard.Id);
        }
        else if (!HasEnoughTargets(shard, sourceIds))
        {
            unrepairable.Add(shard.Id);
        }

        canDrain = canDrain
            && sourceIds.All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
    }

    private bool HasEnoughTargets(Shard shard, ImmutableArray<ulong> sourceIds)
    {
        var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
        var needed = sourceIds.Length;
        for (var i = 0; needed > 0 && i < targets.Length; i++)
        {
            // The sample leaves room for the shard's own replicas, which cannot be targets.
            var isBeyondSample = i >= shard.Replicas.Length + SampleSize;
            if (rejectionCount >= MaxRejections && isBeyondSample)
            {
                return false;
            }

            // A request names only one source, so the first stopping replica stands for all of them.
            var request = new PlacementRequest(context, targets[i], shard, MoveKind.Repair, sourceIds[0]);
            if (DeciderChain.EvaluateShard(request) == Verdict.No)
            {
                rejectionCount++;
            }
            else
            {
                needed--;
            }
        }

        return needed == 0;
    }

    // Finds the other workers in maintenance that would cost a shard its majority if they stopped too.
    private ImmutableArray<ulong> FindConflictingWorkers()
    {
        Func<ulong, bool> isInMaintenance = IsOtherWorkerInMaintenance;
        Func<Replica, bool> surelyRemains = replica => remains(replica) && !isInMaintenance(replica.WorkerId);

        // Drop the shards that are listed only because of a worker whose maintenance has already ended.
        // Such a worker counts as stopped only until its next heartbeat, which may be seconds away.
        var endangeredShards = losingQuorumWithMaintenance
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.Hosts.Any(isInMaintenance))
            .Where(shard => !GroupMajority.IsCertain(snapshot, shard, surelyRemains));
        var workerIds = endangeredShards.SelectMany(shard => shard.Hosts).Where(isInMaintenance);
        return [.. workerIds.Distinct().Order()];
    }

    private bool IsOtherWorkerInMaintenance(ulong workerId) =>
        !isStopping(workerId) && snapshot.FindWorker(workerId) is { IsInMaintenance: true };
}
