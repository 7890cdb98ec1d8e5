using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>The workers that satisfy the placement rules of a collection. Not thread-safe.</summary>
internal sealed class MatchingWorkers(PlacementContext context, CollectionPlacement rules)
{
    private readonly SortedDictionary<int, FairShares> sharesByReplicationFactor = [];
    private ImmutableArray<Worker>? eligible;
    private WorkerIndex? eligibleIndex;
    private Topology? known;
    private Topology? eligibleTopology;
    private Topology? stable;
    private Topology? withDiskSpace;

    public CollectionPlacement Rules => rules;

    /// <summary>
    /// The matching workers that could hold replicas, including those that are down, draining or full.
    /// </summary>
    public Topology Known => known ??= CreateTopology(rules.Filter(
        [.. context.State.AllWorkers.Where(worker => worker is { IsRetired: false, IsSearchOnly: false })]));

    /// <summary>The matching workers that may get replicas now, in order of their ids.</summary>
    public ImmutableArray<Worker> EligibleWorkers => eligible ??= rules.Filter(context.Eligible);

    /// <summary>The <see cref="EligibleWorkers"/> by zone and rack.</summary>
    public Topology Eligible =>
        eligibleTopology ??= EligibleWorkers.Length == Known.Count ? Known : CreateTopology(EligibleWorkers);

    /// <summary>The eligible workers that could be the target of this kind of move, regardless of the shard.</summary>
    /// <remarks>No move goes to a worker that keeps restarting. Balancing also avoids nearly full disks.</remarks>
    public Topology GetMoveTargets(MoveKind kind) =>
        kind == MoveKind.Rebalance ? StableWorkersWithDiskSpace : StableWorkers;

    private Topology StableWorkers =>
        stable ??= Exclude(Eligible, worker => worker.IsUnstableAt(context.State.ClockUnixMs));

    private Topology StableWorkersWithDiskSpace =>
        withDiskSpace ??= Exclude(StableWorkers, worker => DiskSpaceDecider.IsTooFullToBalance(context, worker));

    /// <summary>The workers' shares of a collection. A worker that is silent or in maintenance keeps its share.</summary>
    public FairShares GetShares(int replicationFactor)
    {
        if (!sharesByReplicationFactor.TryGetValue(replicationFactor, out var shares))
        {
            var staying = Known.Workers.RemoveAll(worker => worker.IsDown || worker.IsDraining);
            shares = new FairShares(staying, context.GetCapacity, replicationFactor, context.State.FeatureLevel);
            sharesByReplicationFactor.Add(replicationFactor, shares);
        }

        return shares;
    }

    /// <summary>Whether some eligible worker was never a member of the shard, and so could replace a dead replica.</summary>
    public bool HasSpareWorker(Shard shard) => HasSpareWorkers(shard, 1);

    /// <summary>Whether a shard has a spare worker left after one more move.</summary>
    public bool KeepsSpareWorker(Shard shard) => HasSpareWorkers(shard, 2);

    /// <summary>Counts the eligible workers that were never members of the shard, and are not the target of its move.</summary>
    public int CountSpareWorkers(Shard shard)
    {
        var index = eligibleIndex ??= new WorkerIndex([.. EligibleWorkers]);
        var spareCount = EligibleWorkers.Length;
        if (shard.Move is { } move && !shard.IsHost(move.TargetId))
        {
            spareCount -= CountIfEligible(move.TargetId);
        }

        foreach (var hostId in shard.Hosts)
        {
            spareCount -= CountIfEligible(hostId);
        }

        foreach (var formerHost in shard.FormerHosts)
        {
            if (formerHost.WasMember && !shard.IsHost(formerHost.WorkerId))
            {
                spareCount -= CountIfEligible(formerHost.WorkerId);
            }
        }

        return spareCount;

        int CountIfEligible(ulong workerId) => index.IndexOf(workerId) >= 0 ? 1 : 0;
    }

    // The first condition avoids counting in a large cluster: enough workers remain even without the shard's replicas,
    // its former hosts, and the 2 workers of a move (source and target).
    private bool HasSpareWorkers(Shard shard, int count) =>
        EligibleWorkers.Length >= shard.Replicas.Length + shard.FormerHosts.Length + 2 + count || CountSpareWorkers(shard) >= count;

    private Topology Exclude(Topology all, Predicate<Worker> isExcluded)
    {
        var remaining = all.Workers.RemoveAll(isExcluded);
        return remaining.Length == all.Count ? all : CreateTopology(remaining);
    }

    private Topology CreateTopology(ImmutableArray<Worker> workers) => new(workers, context.State.FeatureLevel);
}
