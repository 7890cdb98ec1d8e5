using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The workers that satisfy the placement rules of a collection. Not thread-safe.</summary>
internal sealed class RuleWorkers(PlacementContext context, CollectionPlacement rules)
{
    private Topology? known;
    private Topology? eligible;

    public CollectionPlacement Rules => rules;

    /// <summary>All of them that could hold replicas, including those that are down, draining or full.</summary>
    public Topology Known => known ??= new(rules.Filter([.. context.State.AllWorkers.Where(worker => worker is { IsRetired: false, IsSearchOnly: false })]));

    /// <summary>Those that may get replicas now.</summary>
    public Topology Eligible => eligible ??= new(rules.Filter(context.Eligible));

    /// <summary>Whether a worker could replace a dead replica of a shard: it is eligible and was never a member.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="exceptId">A worker that does not count, because a planned move uses it; 0 for none.</param>
    public bool HasSpare(Shard shard, ulong exceptId = 0) =>
        Eligible.Count > shard.Replicas.Length + shard.FormerHosts.Length + 2
        || Eligible.Workers.Any(worker => worker.Id != exceptId && !shard.IsHost(worker.Id) && shard.Move?.TargetId != worker.Id && !shard.WasMember(worker.Id));
}
