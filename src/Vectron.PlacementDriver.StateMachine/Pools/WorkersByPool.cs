using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>Finds the workers of one pool without reading the others. It keeps their order.</summary>
internal sealed class WorkersByPool(ImmutableArray<Worker> workers)
{
    // Null if all are in the default pool.
    private readonly ILookup<string?, Worker>? byPool =
        workers.Any(worker => worker.Pool is not null) ? workers.ToLookup(worker => worker.Pool) : null;

    /// <summary>Whether any worker is outside the default pool.</summary>
    public bool HasPools => byPool is not null;

    /// <summary>The workers that satisfy the rules.</summary>
    public ImmutableArray<Worker> Filter(CollectionPlacement rules) =>
        rules.Filter(byPool is null ? workers : [.. byPool[rules.Pool]]);
}
