using System.Collections.Immutable;
using System.Numerics;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>Measures the capacity of workers relative to each other.</summary>
internal static class WorkerCapacity
{
    private const int SignificantBits = 3;

    // Vectron's workers report the memory of their process, about 13 MB, which says nothing about their machine.
    private const long MinPlausibleMemoryBytes = 256L << 20;

    /// <summary>
    /// Measures capacity by memory, which limits the size of a vector index. If any worker's memory size is missing or
    /// implausibly small, disk size is used instead. If a disk size is missing too, all workers count as equal.
    /// </summary>
    /// <returns>A function that returns the capacity of a worker, at least 1.</returns>
    public static Func<Worker, ulong> ChooseCapacityFunction(ImmutableArray<Worker> workers, int featureLevel) =>
        workers.All(worker => worker.Resources.MemoryBytes >= (featureLevel >= FeatureLevels.IgnoreImplausibleMemory ? MinPlausibleMemoryBytes : 1))
            ? worker => RoundToSignificantBits((ulong)worker.Resources.MemoryBytes)
            : workers.All(worker => worker.Resources.DiskBytes > 0)
                ? worker => RoundToSignificantBits((ulong)worker.Resources.DiskBytes)
                : _ => 1;

    // Identical machines report slightly different values. Keeping only the leading bits makes them equal.
    private static ulong RoundToSignificantBits(ulong bytes)
    {
        var droppedBits = Math.Max(BitOperations.Log2(bytes) + 1 - SignificantBits, 0);
        var half = droppedBits == 0 ? 0 : 1UL << (droppedBits - 1);
        return (bytes + half) >> droppedBits << droppedBits;
    }
}
