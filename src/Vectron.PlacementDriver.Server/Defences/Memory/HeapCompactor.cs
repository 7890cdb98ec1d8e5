using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Compacts a small heap that load has fragmented. The collector itself compacts only when memory runs low, because it
/// would do so at any size.
/// </summary>
internal sealed class HeapCompactor(PlacementDriverOptions options, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly CompactionSchedule schedule = new(options.ElectionTimeoutMin, time);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            using var timer = new PeriodicTimer(Period, time);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                CompactIfDue();
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping.
        }
    }

    private void CompactIfDue()
    {
        var freeBytes = GC.GetGCMemoryInfo().GenerationInfo[GC.MaxGeneration].FragmentationAfterBytes;
        if (!schedule.IsDue(GC.GetTotalMemory(forceFullCollection: false), freeBytes))
        {
            return;
        }

        var pausedBefore = GC.GetTotalPauseDuration();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: true);
        schedule.RecordPause(GC.GetTotalPauseDuration() - pausedBefore);
    }
}
