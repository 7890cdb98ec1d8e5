using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>What this process has used since its start, and its limits.</summary>
/// <param name="ProcessorTime">The time that its threads have run.</param>
/// <param name="ProcessorCount">The cores that it may use. A container's quota is rounded up.</param>
/// <param name="ThreadWaits">Each thread's wait for a processor; empty if that is unknown.</param>
/// <param name="CollectorPauses">The time for which the garbage collector has stopped all threads.</param>
/// <param name="HeapBytes">The memory that the heap occupied at the last collection.</param>
/// <param name="HeapLimitBytes">The heap's limit. In a container, that is 75 % of its memory.</param>
internal sealed record ResourceUsage(
    TimeSpan ProcessorTime,
    int ProcessorCount,
    IReadOnlyDictionary<string, TimeSpan> ThreadWaits,
    TimeSpan CollectorPauses,
    long HeapBytes,
    long HeapLimitBytes)
{
    private const double BusyProcessorShare = 0.8;
    private const double LongWaitShare = 0.5;
    private const double LongPauseShare = 0.2;
    private const double FullHeapShare = 0.75;
    private const double LongPauseShareWithFullHeap = 0.1;
    private const int Mebibyte = 1 << 20;

    /// <summary>Measures this process.</summary>
    public static ResourceUsage Measure()
    {
        var memory = GC.GetGCMemoryInfo();
        return new ResourceUsage(
            Environment.CpuUsage.TotalTime,
            Environment.ProcessorCount,
            ProcessorWait.OfAllThreads(),
            GC.GetTotalPauseDuration(),
            memory.TotalCommittedBytes,
            memory.TotalAvailableMemoryBytes);
    }

    /// <summary>Returns what the process has lacked since an earlier measurement; null if it lacked nothing.</summary>
    public NodeOverload? FindShortageSince(ResourceUsage earlier, TimeSpan elapsed)
    {
        var seconds = elapsed.TotalSeconds;
        var usedCores = (ProcessorTime - earlier.ProcessorTime) / elapsed;
        var pauseSeconds = (CollectorPauses - earlier.CollectorPauses).TotalSeconds;
        var waitSeconds = ThreadWaits.Sum(
            thread => (thread.Value - earlier.ThreadWaits.GetValueOrDefault(thread.Key)).TotalSeconds);

        var usesAllCores = usedCores >= ProcessorCount * BusyProcessorShare;
        var waitsLong = waitSeconds >= seconds * LongWaitShare;
        var isHeapFull = HeapBytes >= HeapLimitBytes * FullHeapShare;
        var pausesLong = pauseSeconds >= seconds * (isHeapFull ? LongPauseShareWithFullHeap : LongPauseShare);
        if (!usesAllCores && !waitsLong && !pausesLong)
        {
            return null;
        }

        var culture = CultureInfo.InvariantCulture;
        var waits = ThreadWaits.Count > 0
            ? string.Create(culture, $", its threads together waited {waitSeconds:F0} s for one")
            : "";
        return new NodeOverload
        {
            // While the heap has room, more memory would not shorten the collector's work.
            LacksMemory = pausesLong && isHeapFull,
            Measurements = string.Create(
                culture,
                $"in {seconds:F0} s, it used {usedCores:F2} cores{waits}, " +
                $"and garbage collection paused it for {pauseSeconds:F0} s; " +
                $"its heap takes {HeapBytes / Mebibyte} of {HeapLimitBytes / Mebibyte} MiB"),
        };
    }
}
