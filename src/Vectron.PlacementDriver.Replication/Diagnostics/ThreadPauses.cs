using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>For how long a thread has been kept from running so far.</summary>
/// <param name="ThreadId">The thread.</param>
/// <param name="ForProcessor">Its wait for a processor; null if that is unknown.</param>
/// <param name="ForCollector">The pauses of the garbage collector, which stop all threads.</param>
internal readonly record struct ThreadPauses(int ThreadId, TimeSpan? ForProcessor, TimeSpan ForCollector)
{
    // Asking the kernel before each write would slow down a fast disk. A reading is too low by at most its age.
    private static readonly TimeSpan MaxReadingAge = TimeSpan.FromMilliseconds(20);

    [ThreadStatic]
    private static (TimeSpan? Wait, long Timestamp) lastReading;

    /// <summary>Measures the calling thread.</summary>
    public static ThreadPauses Measure()
    {
        if (Stopwatch.GetElapsedTime(lastReading.Timestamp) > MaxReadingAge)
        {
            lastReading = (ProcessorWait.OfCurrentThread(), Stopwatch.GetTimestamp());
        }

        return new ThreadPauses(Environment.CurrentManagedThreadId, lastReading.Wait, GC.GetTotalPauseDuration());
    }

    /// <summary>The pauses since an earlier measurement. Between two threads, only the collector's count.</summary>
    public TimeSpan Since(ThreadPauses earlier)
    {
        var forProcessor = ThreadId == earlier.ThreadId ? ForProcessor - earlier.ForProcessor : null;
        return ForCollector - earlier.ForCollector + (forProcessor ?? TimeSpan.Zero);
    }
}
