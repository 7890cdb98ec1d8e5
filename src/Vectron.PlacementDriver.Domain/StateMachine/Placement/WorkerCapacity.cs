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

    /// <summary>Measures capacity by memory, which limits the size of a vector index, or else by disk size.</summary>
    /// <param name="eligibleWorkers">The workers that may get replicas now.</param>
    /// <param name="allWorkers">All workers of the cluster.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <returns>A function that returns the capacity of a worker, at least 1.</returns>
    public static Func<Worker, ulong> ChooseCapacityFunction(ImmutableArray<Worker> eligibleWorkers, IEnumerable<Worker> allWorkers, int featureLevel) =>
        featureLevel >= FeatureLevels.CollectionSpread
            ? CreateEstimatingMeasure(allWorkers)
            : ChooseCommonMeasure(eligibleWorkers, featureLevel);

    /// <summary>The rounded sizes of a worker; 0 for a size that is missing or implausible.</summary>
    public static (ulong Memory, ulong Disk) Measure(WorkerResources resources) => (
        resources.MemoryBytes >= MinPlausibleMemoryBytes ? RoundToSignificantBits((ulong)resources.MemoryBytes) : 0,
        resources.DiskBytes > 0 ? RoundToSignificantBits((ulong)resources.DiskBytes) : 0);

    // A worker's capacity is its memory size. If a worker reports only its disk size, its memory is estimated from the
    // ratio of memory to disk of a typical (median) worker. A worker that reports neither size gets the typical
    // capacity. The medians include workers that are not eligible now, so that maintenance changes no capacity.
    private static Func<Worker, ulong> CreateEstimatingMeasure(IEnumerable<Worker> workers)
    {
        (ulong Memory, ulong Disk)[] sizes = [.. workers.Where(worker => worker is { IsRetired: false, IsSearchOnly: false }).Select(worker => Measure(worker.Resources))];
        if (Array.TrueForAll(sizes, size => size.Memory > 0))
        {
            return worker => Math.Max(Measure(worker.Resources).Memory, 1);
        }

        var typicalMemory = FindMedian(sizes.Select(size => size.Memory));
        var disksOfWorkersWithMemory = sizes.Where(size => size.Memory > 0).Select(size => size.Disk);
        var typicalDisk = FindMedian(disksOfWorkersWithMemory) ?? FindMedian(sizes.Select(size => size.Disk)) ?? 1;

        // If no worker reports its memory, capacity is the disk size. If none reports either size, it is 1.
        var typicalCapacity = typicalMemory ?? typicalDisk;
        return worker => Measure(worker.Resources) switch
        {
            ( > 0 and var memory, _) => memory,
            (_, > 0 and var disk) =>
                (ulong)UInt128.Clamp((UInt128)disk * typicalCapacity / typicalDisk, 1, long.MaxValue),
            _ => typicalCapacity,
        };
    }

    // Returns the lower median of the known sizes (those above 0); null if no size is known.
    private static ulong? FindMedian(IEnumerable<ulong> sizes) =>
        sizes.Where(size => size > 0).Order().ToArray() is [_, ..] sorted ? sorted[(sorted.Length - 1) / 2] : null;

    // Uses the memory size if all workers report it, or else the disk size if all workers report that. Otherwise all
    // workers get the same capacity.
    private static Func<Worker, ulong> ChooseCommonMeasure(ImmutableArray<Worker> workers, int featureLevel)
    {
        var minMemoryBytes = featureLevel >= FeatureLevels.IgnoreImplausibleMemory ? MinPlausibleMemoryBytes : 1;
        if (workers.All(worker => worker.Resources.MemoryBytes >= minMemoryBytes))
        {
            return worker => RoundToSignificantBits((ulong)worker.Resources.MemoryBytes);
        }

        if (workers.All(worker => worker.Resources.DiskBytes > 0))
        {
            return worker => RoundToSignificantBits((ulong)worker.Resources.DiskBytes);
        }

        return _ => 1;
    }

    // Identical machines report slightly different values. Keeping only the leading bits makes them equal.
    private static ulong RoundToSignificantBits(ulong bytes)
    {
        var droppedBits = Math.Max(BitOperations.Log2(bytes) + 1 - SignificantBits, 0);
        var half = droppedBits == 0 ? 0 : 1UL << (droppedBits - 1);
        return (bytes + half) >> droppedBits << droppedBits;
    }
}
