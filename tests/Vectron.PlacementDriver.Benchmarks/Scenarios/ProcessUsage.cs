using System.Globalization;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Reads a process's resource usage from Linux's /proc.</summary>
internal static class ProcessUsage
{
    private const double TicksPerSecond = 100;
    private const int UserTimeField = 11;
    private const int SystemTimeField = 12;
    private const double KibibytesPerMegabyte = 1_000_000 / 1024.0;

    /// <summary>The processor seconds that the process has used since it started.</summary>
    public static double ProcessorSeconds(int processId)
    {
        // The program's name, in parentheses, may contain spaces; the fields after it do not.
        var fields = File.ReadAllText($"/proc/{processId}/stat").Split(") ", 2)[1].Split(' ');
        return (double.Parse(fields[UserTimeField], CultureInfo.InvariantCulture)
            + double.Parse(fields[SystemTimeField], CultureInfo.InvariantCulture)) / TicksPerSecond;
    }

    /// <summary>The resident memory in megabytes, either current or peak.</summary>
    public static double ResidentMegabytes(int processId, bool most = false) =>
        Status(processId, most ? "VmHWM:" : "VmRSS:") / KibibytesPerMegabyte;

    /// <summary>Resident megabytes without the pages of mapped files, which the kernel can reclaim.</summary>
    public static double OwnMegabytes(int processId) => Status(processId, "RssAnon:") / KibibytesPerMegabyte;

    /// <summary>The bytes that the process has written to disk since it started.</summary>
    public static double WrittenBytes(int processId) => Number(File.ReadLines($"/proc/{processId}/io"), "write_bytes:");

    /// <summary>The number of open files and sockets.</summary>
    public static int Handles(int processId) => Directory.GetFiles($"/proc/{processId}/fd").Length;

    /// <summary>The number of threads.</summary>
    public static int Threads(int processId) => (int)Status(processId, "Threads:");

    private static double Status(int processId, string name) => Number(File.ReadLines($"/proc/{processId}/status"), name);

    private static double Number(IEnumerable<string> lines, string name)
    {
        var line = lines.First(line => line.StartsWith(name, StringComparison.Ordinal));
        return double.Parse(line[name.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
