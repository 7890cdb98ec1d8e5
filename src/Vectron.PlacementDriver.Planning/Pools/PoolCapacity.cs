using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.Planning.Pools;

/// <summary>What a pool holds, and what more fits. Without change 20, workers report too little for that.</summary>
/// <param name="Pool">The pool.</param>
/// <param name="Size">The sum over its workers, so a vector counts once for each replica; null if unknown.</param>
/// <param name="Disks">Null unless every worker that stays measures its disk.</param>
public sealed record PoolCapacity(Pool Pool, DataSize? Size, PoolDisks? Disks)
{
    /// <summary>Whether the other workers have room for the replicas of the fullest; null if unknown.</summary>
    public bool? HasSpareRoom => Disks is null ? null : Disks.FreeBytesAfterLoss is not null;

    /// <summary>The pool's registered workers, without the retired ones.</summary>
    public IEnumerable<ulong> WorkerIds => Pool.Workers.Where(worker => !worker.IsRetired).Select(worker => worker.Id);

    /// <summary>Measures all pools, in the order of <see cref="Pool.List"/>.</summary>
    public static ImmutableArray<PoolCapacity> List(PlacementSnapshot snapshot)
    {
        var context = new PlacementContext(snapshot);
        return ImmutableArray.CreateRange(
            Pool.List(snapshot),
            pool => new PoolCapacity(pool, SumSizes(snapshot, pool), PoolDisks.Of(context, pool)));
    }

    private static DataSize? SumSizes(PlacementSnapshot snapshot, Pool pool)
    {
        DataSize? sum = new DataSize();
        foreach (var worker in pool.Workers.Where(worker => !worker.IsRetired))
        {
            sum = WorkerSize.Of(snapshot, worker) is { } size ? sum?.Plus(size) : null;
        }

        return sum;
    }
}
