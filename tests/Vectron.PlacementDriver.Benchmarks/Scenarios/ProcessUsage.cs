using System.Globalization;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Reads a process's resource usage from Linux's /proc.</summary>
internal static class ProcessUsage
{
    private const double TicksPerSecond = 100;
    private const int UserTimeField = 11;
    private const int SystemTimeField = 12;
    private const double KibibytesPerMegabyte = 1_000_000 / 1024.0;

    /// <summary>The CPU time, in seconds, that the process has used since it started.</summary>
    public static double GetProcessorSeconds(int processId)
    {
        // The program's name, in parentheses, may contain spaces; the fields after it do not.
        var fields = File.ReadAllText($"/proc/{processId}/stat").Split(") ", 2)[1].Split(' ');
        return (double.Parse(fields[UserTimeField], CultureInfo.InvariantCulture)
            + double.Parse(fields[SystemTimeField], CultureInfo.InvariantCulture)) / TicksPerSecond;
    }

    /// <summary>The resident memory in megabytes, either current or peak.</summary>
    public static double GetResidentMegabytes(int processId, bool peak = false) =>
        ReadStatusField(processId, peak ? "VmHWM:" : "VmRSS:") / KibibytesPerMegabyte;

    /// <summary>The resident memory in megabytes, excluding mapped files, whose pages the kernel can reclaim.</summary>
    public static double GetAnonymousMegabytes(int processId) => ReadStatusField(processId, "RssAnon:") / KibibytesPerMegabyte;

    /// <summary>The bytes that the process has written to disk since it started.</summary>
    public static double GetWrittenBytes(int processId) => ParseField(File.ReadLines($"/proc/{processId}/io"), "write_bytes:");

    /// <summary>The number of open files and sockets.</summary>
    public static int GetHandleCount(int processId) => Directory.GetFiles($"/proc/{processId}/fd").Length;

    /// <summary>The number of threads.</summary>
    public static int GetThreadCount(int processId) => (int)ReadStatusField(processId, "Threads:");

    private static double ReadStatusField(int processId, string name) => ParseField(File.ReadLines($"/proc/{processId}/status"), name);

    private static double ParseField(IEnumerable<string> lines, string name)
    {
        var line = lines.First(line => line.StartsWith(name, StringComparison.Ordinal));
        return double.Parse(line[name.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
