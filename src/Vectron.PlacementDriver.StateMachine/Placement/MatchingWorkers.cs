using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>The workers that satisfy the placement rules of a collection. Not thread-safe.</summary>
/// <remarks>
/// They come in three sets, each a part of the one before: <see cref="Known"/>, <see cref="Eligible"/> and
/// <see cref="GetMoveTargets"/>. A shard's spare workers are counted among the eligible ones.
/// </remarks>
internal sealed class MatchingWorkers(PlacementContext context, CollectionPlacement rules)
{
    // All fields are caches, which are filled on first use.
    private readonly SortedDictionary<int, FairShares> sharesByReplicationFactor = [];
    private ImmutableArray<Worker>? eligibleWorkers;
    private Topology? knownTopology;
    private Topology? eligibleTopology;
    private Topology? stable;
    private Topology? stableWithDiskSpace;

    /// <summary>Rules that allow these workers. A collection's own rules may name further zones.</summary>
    public CollectionPlacement Rules => rules;

    /// <summary>
    /// All matching workers that are neither retired nor search-only, even if they are down, draining or full.
    /// </summary>
    public Topology Known => knownTopology ??= CreateTopology(context.PossibleHostsByPool.Filter(rules));

    /// <summary>The matching workers that may get replicas now, in order of their ids.</summary>
    public ImmutableArray<Worker> EligibleWorkers => eligibleWorkers ??= context.EligibleByPool.Filter(rules);

    /// <summary>The <see cref="EligibleWorkers"/> by zone and rack.</summary>
    public Topology Eligible => eligibleTopology ??= Narrow(Known, subset: EligibleWorkers);

    /// <summary>The eligible workers that could be the target of this kind of move, regardless of the shard.</summary>
    /// <remarks>No move goes to a worker that keeps restarting. Balancing also avoids nearly full disks.</remarks>
    public Topology GetMoveTargets(MoveKind kind) =>
        kind == MoveKind.Rebalance ? StableWithDiskSpace : Stable;

    private Topology Stable =>
        stable ??= Exclude(Eligible, worker => worker.IsUnstableAt(context.State.ClockUnixMs));

    private Topology StableWithDiskSpace =>
        stableWithDiskSpace ??= Exclude(Stable, worker => DiskSpaceDecider.IsTooFullToBalance(context, worker));

    /// <summary>The workers' shares of a collection. A worker that is silent or in maintenance keeps its share.</summary>
    public FairShares GetShares(int replicationFactor)
    {
        if (!sharesByReplicationFactor.TryGetValue(replicationFactor, out var shares))
        {
            var staying = Known.Workers.RemoveAll(worker => worker.IsDown || worker.IsDraining);

            // Older levels choose the measure by the eligible workers alone, so another worker's capacity can be 0.
            ulong GetCapacity(Worker worker) => Math.Max(context.GetCapacity(worker), 1);
            shares = new FairShares(staying, GetCapacity, replicationFactor, context.State.FeatureLevel);
            sharesByReplicationFactor.Add(replicationFactor, shares);
        }

        return shares;
    }

    /// <summary>Whether some eligible worker could join the shard, and so replace a dead replica.</summary>
    public bool HasSpareWorker(Shard shard) => HasEnoughSpareWorkers(shard, needed: 1);

    /// <summary>Whether a shard has a spare worker left after one more move.</summary>
    public bool HasSpareWorkerAfterMove(Shard shard) =>
        HasEnoughSpareWorkers(shard, needed: 2) || ReturnRule.CanAllReplicasReturn(context.State, shard);

    private bool HasEnoughSpareWorkers(Shard shard, int needed)
    {
        // In a large cluster, a lower bound is enough and saves counting.
        const int SourceAndTargetOfMove = 2;
        var maxUsedCount = shard.Replicas.Length + shard.FormerHosts.Length + SourceAndTargetOfMove;
        var minSpareCount = EligibleWorkers.Length - maxUsedCount;
        return minSpareCount >= needed || CountSpareWorkers(shard) >= needed;
    }

    /// <summary>Counts the eligible workers that could join the shard, and are not the target of its move.</summary>
    public int CountSpareWorkers(Shard shard)
    {
        var spareCount = EligibleWorkers.Length;

        foreach (var hostId in shard.Hosts)
        {
            SubtractIfEligible(hostId);
        }

        // A move's target is usually among the hosts, but not yet while the move removes a dead source first.
        if (shard.Move is { } move && !shard.IsHost(move.TargetId))
        {
            SubtractIfEligible(move.TargetId);
        }

        foreach (var formerHost in shard.FormerHosts)
        {
            var isPlainIdUsedUp = formerHost.WasMember || shard.HasOwnNodeId(formerHost.WorkerId);
            if (isPlainIdUsedUp && !shard.IsHost(formerHost.WorkerId) && !CanReturn(formerHost.WorkerId))
            {
                SubtractIfEligible(formerHost.WorkerId);
            }
        }

        return spareCount;

        bool CanReturn(ulong workerId) =>
            ReturnRule.GetsOwnNodeId(context.State, shard, context.State.FindWorker(workerId));

        void SubtractIfEligible(ulong workerId)
        {
            if (Eligible.Contains(workerId))
            {
                spareCount--;
            }
        }
    }

    private Topology Exclude(Topology all, Predicate<Worker> isExcluded) =>
        Narrow(all, subset: all.Workers.RemoveAll(isExcluded));

    // Reuses the topology if the subset has all its workers.
    private Topology Narrow(Topology all, ImmutableArray<Worker> subset) =>
        subset.Length == all.Count ? all : CreateTopology(subset);

    private Topology CreateTopology(ImmutableArray<Worker> workers) => new(workers, context.State.FeatureLevel);
}
