using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>Recognizes and describes a failure for lack of memory, which says nothing about the data.</summary>
/// <remarks>
/// .NET reports a thread that cannot start with the same exception. The messages are built in advance, while there is
/// memory for them.
/// </remarks>
internal static class LackOfMemory
{
    private const string NoDamage = "No damage was found: keep the data directory and the backups";

    private const string ThreadsMessage =
        $"out of threads or memory, but the heap is not full. {NoDamage}, and start again with a higher limit on tasks "
        + "(pids_limit, TasksMax or ulimit -u). If there is no such limit, give it more memory";

    private static readonly byte[] ThreadsLine = FatalExit.CreateLine(ThreadsMessage);

    [ThreadStatic]
    private static bool isExaminingHeap;

    /// <summary>The most that the heap may take: 75 % of a container's memory, or else all of the machine's.</summary>
    public static long HeapLimitBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    private static string FullHeapMessage { get; } =
        $"out of memory, with a heap limit of {ByteSize.Format(HeapLimitBytes)}. {NoDamage}, "
        + "and start again with more memory";

    /// <summary>The line for <see cref="FatalExit"/> if the heap is known to be full.</summary>
    public static byte[] FullHeapLine { get; } = FatalExit.CreateLine(FullHeapMessage);

    /// <summary>What has run out, and what to do.</summary>
    public static string Message => WasHeapFull() ? FullHeapMessage : ThreadsMessage;

    /// <summary>The <see cref="Message"/> for <see cref="FatalExit"/>.</summary>
    public static byte[] LastLine => WasHeapFull() ? FullHeapLine : ThreadsLine;

    /// <summary>Whether a full heap can have caused an <see cref="OutOfMemoryException"/>. Never throws.</summary>
    public static bool WasHeapFull()
    {
        // Examining the heap allocates a small object. If even that fails, the watchdog calls this method again.
        if (isExaminingHeap)
        {
            return true;
        }

        isExaminingHeap = true;
        try
        {
            // Before the collector gives up, it always runs a full, blocking collection.
            return GC.GetGCMemoryInfo(GCKind.FullBlocking).TotalCommittedBytes >= HeapLimitBytes / 2;
        }
        catch (OutOfMemoryException)
        {
            return true;
        }
        finally
        {
            isExaminingHeap = false;
        }
    }

    /// <summary>Whether an exception, or one that it wraps, is for lack of memory. Allocates nothing.</summary>
    public static bool IsCauseOf(Exception? failure)
    {
        if (failure is not AggregateException aggregate)
        {
            return failure is OutOfMemoryException || (failure is not null && IsCauseOf(failure.InnerException));
        }

        for (var i = 0; i < aggregate.InnerExceptions.Count; i++)
        {
            if (IsCauseOf(aggregate.InnerExceptions[i]))
            {
                return true;
            }
        }

        return false;
    }
}
