using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>
/// Finds the workers that answer far more slowly than the others. A busy machine delays the reads of all workers, and a
/// pause delays only one read of a worker, so neither counts.
/// </summary>
internal static class ReadLatency
{
    /// <summary>A worker is slow only if this many of its reads are.</summary>
    public const int MinReads = 2;

    private const int SlowFactor = 5;

    // TCP waits at least 200 ms before it sends a lone lost packet again.
    private static readonly TimeSpan MinSlowTime = TimeSpan.FromMilliseconds(180);

    /// <summary>Compares the durations of each worker's reads, which were sent one after the other.</summary>
    public static ImmutableHashSet<ulong> FindSlowWorkers(IReadOnlyDictionary<ulong, TimeSpan[]> durations)
    {
        var fastestFirst = durations.Where(worker => worker.Value.Length >= MinReads)
            .Select(worker => (Id: worker.Key, Time: worker.Value.OrderDescending().ElementAt(MinReads - 1)))
            .OrderBy(worker => worker.Time)
            .ToArray();
        if (fastestFirst.Length < 2)
        {
            return [];
        }

        // The lower median of the others, as a worker from the slower half sees them.
        var usualTime = fastestFirst[(fastestFirst.Length - 2) / 2].Time;
        var slow = fastestFirst.Where(worker => worker.Time >= MinSlowTime && worker.Time >= usualTime * SlowFactor);
        return [.. slow.Select(worker => worker.Id)];
    }
}
