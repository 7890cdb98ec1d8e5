using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Reads how long threads were ready to run, but had no processor: all were busy, or the container had used up its
/// quota. Only Linux reports this.
/// </summary>
internal static class ProcessorWait
{
    private const string OwnThreadFolder = "/proc/thread-self";

    private static readonly bool IsReported = File.Exists($"{OwnThreadFolder}/schedstat");

    /// <summary>The calling thread's total wait; null if it is unknown.</summary>
    public static TimeSpan? OfCurrentThread() => IsReported ? Read(OwnThreadFolder) : null;

    /// <summary>The total wait of each of this process's threads, by thread id; empty if it is unknown.</summary>
    public static Dictionary<string, TimeSpan> OfAllThreads()
    {
        Dictionary<string, TimeSpan> waits = [];
        foreach (var folder in ListThreadFolders())
        {
            if (Read(folder) is { } wait)
            {
                waits[Path.GetFileName(folder)] = wait;
            }
        }

        return waits;
    }

    /// <summary>Parses a schedstat file: nanoseconds of running, nanoseconds of waiting, and time slices.</summary>
    internal static TimeSpan? Parse(string text) =>
        text.Split(' ') is [_, var wait, ..] && long.TryParse(wait, CultureInfo.InvariantCulture, out var nanoseconds)
            ? TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick)
            : null;

    private static string[] ListThreadFolders()
    {
        try
        {
            return IsReported ? Directory.GetDirectories("/proc/self/task") : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The process may be at its limit of open files.
            return [];
        }
    }

    private static TimeSpan? Read(string threadFolder)
    {
        try
        {
            return Parse(Encoding.ASCII.GetString(FileSizeLimit.SystemTable.ReadBytes($"{threadFolder}/schedstat")));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The thread has ended, or the process is at its limit of open files.
            return null;
        }
    }
}
