using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Memory;

/// <summary>Recognizes and describes a failure for lack of memory, which says nothing about the data.</summary>
internal static class LackOfMemory
{
    /// <summary>The most that the heap may take: 75 % of a container's memory, or else all of the machine's.</summary>
    public static long HeapLimitBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>What happened, and what to do. It is built in advance, while there is memory for it.</summary>
    public static string Message { get; } =
        $"out of memory, with a heap limit of {ByteSize.Format(HeapLimitBytes)}. No damage was found: "
        + "keep the data directory and the backups, and start again with more memory";

    /// <summary>The <see cref="Message"/> for <see cref="FatalExit"/>.</summary>
    public static byte[] LastLine { get; } = FatalExit.CreateLine(Message);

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
