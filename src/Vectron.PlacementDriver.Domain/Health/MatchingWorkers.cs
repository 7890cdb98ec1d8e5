using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The workers that satisfy the placement rules of a collection. Not thread-safe.</summary>
internal sealed class MatchingWorkers(PlacementContext context, CollectionPlacement rules)
{
    private Topology? known;
    private Topology? eligible;
    private Topology? stable;
    private Topology? withDiskSpace;

    public CollectionPlacement Rules => rules;

    /// <summary>
    /// The matching workers that could hold replicas, including those that are down, draining or full.
    /// </summary>
    public Topology Known => known ??= new(rules.Filter([.. context.State.AllWorkers.Where(worker => worker is { IsRetired: false, IsSearchOnly: false })]));

    /// <summary>The matching workers that may get replicas now.</summary>
    public Topology Eligible => eligible ??= new(context.GetEligible(rules));

    /// <summary>The eligible workers that could be the target of this kind of move, regardless of the shard.</summary>
    public Topology GetMoveTargets(MoveKind kind) => kind == MoveKind.Rebalance
        ? withDiskSpace ??= Exclude(GetMoveTargets(MoveKind.Repair), worker => DiskSpaceDecider.IsTooFullToBalance(context, worker))
        : stable ??= Exclude(Eligible, worker => worker.IsUnstableAt(context.State.ClockUnixMs));

    /// <summary>
    /// Whether some eligible worker was never a member of the shard, and so could replace a dead replica.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="excludedWorkerId">A worker that does not count, because a planned move uses it; 0 for none.</param>
    public bool HasSpareWorker(Shard shard, ulong excludedWorkerId = 0) =>
        Eligible.Count > shard.Replicas.Length + shard.FormerHosts.Length + 2
        || Eligible.Workers.Any(worker => worker.Id != excludedWorkerId && !shard.IsHost(worker.Id) && shard.Move?.TargetId != worker.Id && !shard.WasMember(worker.Id));

    private static Topology Exclude(Topology all, Predicate<Worker> isExcluded) =>
        all.Workers.RemoveAll(isExcluded) is var remaining && remaining.Length == all.Count ? all : new Topology(remaining);
}
