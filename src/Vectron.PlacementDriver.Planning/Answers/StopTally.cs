using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Sorts shards by what stopping some workers would do to them.</summary>
/// <remarks>
/// <see cref="Add"/> asks three questions about each shard on the stopping workers, and adds the shard's id to the
/// matching lists. Does its group keep a majority? Does it keep credible copies? Could other workers replace the
/// stopped replicas?
/// </remarks>
internal sealed class StopTally(PlacementSnapshot snapshot, PlacementContext context, IdDictionary<Worker> stopping)
{
    // The predicates are fields, so that they are not allocated again for each shard.
    private readonly Func<ulong, bool> isStopping = stopping.ContainsKey;
    private readonly Func<Worker, bool> isStoppingWorker = worker => stopping.ContainsKey(worker.Id);

    private readonly QuorumTally quorums = new(snapshot, stopping);
    private readonly ReplacementTally replacements = new(snapshot, context, stopping);
    private readonly List<ulong> losingLastCopy = [];
    private readonly List<ulong> keepingOneCopy = [];

    private int shardCount;
    private int routedCount;

    public void Add(Shard shard)
    {
        // A route can include a search-only worker, so count routes even for a shard that loses no host.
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
        quorums.Add(shard);
        CheckCopies(shard);
        replacements.Add(shard);
    }

    // The count errs on the safe side: any live, credible copy can be lost, but not every one is relied on.
    private void CheckCopies(Shard shard)
    {
        var losesCredibleCopy = false;
        var copiesLeft = 0;
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            if (!replica.Copy.Allows(Permission.Redundancy))
            {
                continue;
            }

            if (stopping.ContainsKey(replica.WorkerId))
            {
                losesCredibleCopy |= replica.IsLive;
            }
            else if (QuorumTally.CanRelyOn(replica))
            {
                copiesLeft++;
            }
        }

        if (!losesCredibleCopy)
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

    public StopForecast ToForecast(ImmutableSortedSet<ulong> workerIds) => new()
    {
        WorkerIds = [.. workerIds],
        ShardCount = shardCount,
        ShardsLosingQuorum = [.. quorums.LosingQuorum],
        StartingShards = [.. quorums.Starting],
        ShardsLosingLastCopy = [.. losingLastCopy.Except(quorums.Starting.Intersect(quorums.LosingQuorum))],
        ShardsKeepingOneCopy = [.. keepingOneCopy.Except(quorums.LosingQuorum)],
        CanDrain = replacements.CanDrain,
        ShardsLosingRedundancy = [.. quorums.LosingRedundancy],
        ShardsWithoutQuorum = [.. quorums.AlreadyWithoutQuorum],
        UnrepairableShards = [.. replacements.Unrepairable],
        ShardsKeepingReplicas = [.. replacements.KeepingSilentReplicas],
        RoutedShardCount = routedCount,
        LosingQuorumWithMaintenanceCount = quorums.LosingQuorumWithMaintenance.Count,
        ConflictingWorkerIds = quorums.FindConflictingWorkers(),
        Sentences = [],
    };
}
