using System.Collections.Immutable;
using System.Numerics;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Measures the capacity of workers relative to each other.</summary>
internal static class WorkerCapacity
{
    private const int SignificantBits = 3;

    // Vectron's workers report the memory of their process, about 13 MB, which says nothing about their machine.
    private const long MinPlausibleMemoryBytes = 256L << 20;

    // They also all claim this disk, unless they have change 20.
    private const long ClaimedDiskBytes = 500L << 30;

    /// <summary>Measures capacity by memory, which limits the size of a vector index, or else by disk size.</summary>
    /// <param name="eligibleWorkers">The workers that may get replicas now. Only older levels compare these.</param>
    /// <param name="allWorkers">All workers. Current levels compare these, so maintenance changes nothing.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <returns>A function that returns the capacity of a worker, at least 1.</returns>
    public static Func<Worker, ulong> ChooseCapacityFunction(
        ImmutableArray<Worker> eligibleWorkers, IEnumerable<Worker> allWorkers, int featureLevel) =>
        featureLevel >= Level4.CollectionSpread
            ? CreateCapacityFunction(allWorkers, featureLevel)
            : CreateFunctionForOlderLevels(eligibleWorkers, featureLevel);

    /// <summary>The rounded sizes of a worker; 0 for a size that is missing or implausible.</summary>
    public static (ulong Memory, ulong Disk) Measure(WorkerResources resources)
    {
        var isMemoryPlausible = resources.MemoryBytes >= MinPlausibleMemoryBytes;
        var memory = isMemoryPlausible ? RoundToSignificantBits((ulong)resources.MemoryBytes) : 0;
        var disk = resources.DiskBytes > 0 ? RoundToSignificantBits((ulong)resources.DiskBytes) : 0;
        return (memory, disk);
    }

    private static Func<Worker, ulong> CreateCapacityFunction(IEnumerable<Worker> workers, int featureLevel)
    {
        var possibleHosts = workers.Where(worker => worker is { IsRetired: false, IsSearchOnly: false });
        var sizes = possibleHosts.Select(MeasureForShares).ToArray();
        var isEveryMemoryKnown = Array.TrueForAll(sizes, size => size.Memory > 0);
        if (isEveryMemoryKnown)
        {
            return worker => Math.Max(Measure(worker.Resources).Memory, 1);
        }

        // Some capacities must be estimated from a typical (median) worker. That worker's capacity is its memory size,
        // or its disk size if no memory size is known, or 1 if no size is known at all.
        var typicalMemory = FindMedian(sizes.Select(size => size.Memory));
        var typicalDisk = FindTypicalDisk(sizes) ?? 1;
        var typicalCapacity = typicalMemory ?? typicalDisk;
        return worker => EstimateCapacity(MeasureForShares(worker), typicalCapacity, typicalDisk);

        (ulong Memory, ulong Disk) MeasureForShares(Worker worker) =>
            worker.Resources.DiskBytes == ClaimedDiskBytes && featureLevel >= Level14.ClaimedDisks
                ? (Measure(worker.Resources).Memory, 0)
                : Measure(worker.Resources);
    }

    // Returns the lower median of the known sizes (those above 0); null if no size is known.
    private static ulong? FindMedian(IEnumerable<ulong> sizes)
    {
        var knownSizes = sizes.Where(size => size > 0).Order().ToArray();
        return knownSizes.Length == 0 ? null : knownSizes[(knownSizes.Length - 1) / 2];
    }

    private static ulong? FindTypicalDisk((ulong Memory, ulong Disk)[] sizes)
    {
        // Prefer the workers that report their memory, because the typical memory size comes from them too.
        var disksOfWorkersWithMemory = sizes.Where(size => size.Memory > 0).Select(size => size.Disk);
        if (FindMedian(disksOfWorkersWithMemory) is { } median)
        {
            return median;
        }

        var allDisks = sizes.Select(size => size.Disk);
        return FindMedian(allDisks);
    }

    private static ulong EstimateCapacity((ulong Memory, ulong Disk) sizes, ulong typicalCapacity, ulong typicalDisk)
    {
        var (memory, disk) = sizes;
        if (memory > 0)
        {
            return memory;
        }

        if (disk > 0)
        {
            // If the typical worker has 16 GiB of memory and 1 TiB of disk, then 2 TiB of disk count as 32 GiB.
            var estimate = (UInt128)disk * typicalCapacity / typicalDisk;
            return (ulong)UInt128.Clamp(estimate, min: 1, max: long.MaxValue);
        }

        return typicalCapacity;
    }

    // Uses the memory size if all workers report it, or else the disk size if all workers report that. Otherwise all
    // workers get the same capacity.
    private static Func<Worker, ulong> CreateFunctionForOlderLevels(
        ImmutableArray<Worker> workers, int featureLevel)
    {
        var minMemoryBytes = featureLevel >= Level3.IgnoreImplausibleMemory ? MinPlausibleMemoryBytes : 1;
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
        var bitCount = BitOperations.Log2(bytes) + 1;
        var droppedBits = Math.Max(bitCount - SignificantBits, 0);

        // Adding half a step rounds to the nearest value instead of down.
        var step = 1UL << droppedBits;
        var leadingBits = (bytes + (step / 2)) >> droppedBits;
        return leadingBits << droppedBits;
    }
}
