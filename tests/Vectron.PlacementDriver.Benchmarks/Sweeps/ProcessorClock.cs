using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>Reads processor time in ms. /proc counts in steps of 10 ms, which most calls stay below.</summary>
internal static partial class ProcessorClock
{
    private const int Children = -1;
    private const int UsageFields = 18;

    /// <summary>The time that a running process has used.</summary>
    public static double OfProcess(int processId)
    {
        var error = GetClockId(processId, out var clock);
        var time = new long[2];
        return error == 0 && GetTime(clock, time) == 0
            ? (time[0] * 1e3) + (time[1] / 1e6)
            : throw new InvalidOperationException($"process {processId} has ended");
    }

    /// <summary>The time that all children of this process have used, as far as they have ended.</summary>
    public static double OfEndedChildren()
    {
        // The user's and the system's time come first, each in seconds and microseconds.
        var usage = new long[UsageFields];
        return GetUsage(Children, usage) == 0
            ? ((usage[0] + usage[2]) * 1e3) + ((usage[1] + usage[3]) / 1e3)
            : throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetClockId(int processId, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, [Out] long[] time);

    [LibraryImport("libc", EntryPoint = "getrusage", SetLastError = true)]
    private static partial int GetUsage(int who, [Out] long[] usage);
}
