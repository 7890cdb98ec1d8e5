using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Describes the machine that runs the benchmarks.</summary>
internal static class Machine
{
    private const double KibibytesPerGibibyte = 1024 * 1024;

    /// <summary>Describes the processors, memory and operating system.</summary>
    public static string Describe()
    {
        var model = ReadField("/proc/cpuinfo", "model name") ?? RuntimeInformation.ProcessArchitecture.ToString();
        var memoryGibibytes = double.TryParse(ReadField("/proc/meminfo", "MemTotal")?.Split(' ')[0], out var kibibytes) ? kibibytes / KibibytesPerGibibyte : 0;
        return FormattableString.Invariant(
            $"{Environment.ProcessorCount} × {model}, {memoryGibibytes:F0} GiB, {RuntimeInformation.OSDescription}");
    }

    /// <summary>The load average of the last minute; 0 if the system does not report it.</summary>
    public static double GetLoadAverage() => File.Exists("/proc/loadavg")
        && double.TryParse(File.ReadAllText("/proc/loadavg").Split(' ')[0], out var load) ? load : 0;

    private static string? ReadField(string path, string name) => File.Exists(path)
        ? File.ReadLines(path).FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal))?.Split(':', 2)[1].Trim()
        : null;
}
