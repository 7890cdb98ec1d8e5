namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>Decides when to compact the heap: only if that frees much memory, and the pause will be short.</summary>
internal sealed class CompactionSchedule(TimeSpan electionTimeout, TimeProvider time)
{
    private const double BytesPerMebibyte = 1 << 20;
    private const long MinFreeBytes = 16 << 20;
    private const int PausesPerElectionTimeout = 5;

    // Twice what a compaction takes on two EPYC cores, to allow for slower machines.
    private static readonly TimeSpan PausePerMebibyte = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DelayAfterLongPause = TimeSpan.FromMinutes(10);

    private long? longPauseTimestamp;

    /// <summary>Whether to compact the heap now.</summary>
    /// <param name="usedBytes">The size of all objects, including garbage.</param>
    /// <param name="freeBytes">The free space between old objects.</param>
    public bool IsDue(long usedBytes, long freeBytes)
    {
        if (longPauseTimestamp is { } timestamp && time.GetElapsedTime(timestamp) < DelayAfterLongPause)
        {
            return false;
        }

        var expectedPause = PausePerMebibyte * (usedBytes / BytesPerMebibyte);
        return freeBytes >= MinFreeBytes && IsShort(expectedPause);
    }

    /// <summary>Records a compaction. A long pause shows a slow or busy machine, and delays the next one.</summary>
    public void RecordPause(TimeSpan pause) => longPauseTimestamp = IsShort(pause) ? null : time.GetTimestamp();

    private bool IsShort(TimeSpan pause) => pause <= MaxPause && pause * PausesPerElectionTimeout <= electionTimeout;
}
