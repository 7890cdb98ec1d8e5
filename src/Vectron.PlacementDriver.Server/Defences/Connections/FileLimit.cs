using System.Globalization;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Server.Defences.Connections;

/// <summary>Reads the maximum number of open file descriptors for this process. Sockets count toward it.</summary>
internal static class FileLimit
{
    private const string LimitsPath = "/proc/self/limits";
    private const string LinePrefix = "Max open files";

    /// <summary>Returns the current limit; null if the system reports none.</summary>
    public static long? Read() =>
        File.Exists(LimitsPath) ? Parse(FileSizeLimit.SystemTable.ReadLines(LimitsPath)) : null;

    /// <summary>
    /// Parses the soft limit from the lines of <c>/proc/self/limits</c>. Each line has a name, a soft limit, a hard
    /// limit and a unit; see proc_pid_limits(5).
    /// </summary>
    public static long? Parse(IEnumerable<string> lines)
    {
        var limitLine = lines.FirstOrDefault(line => line.StartsWith(LinePrefix, StringComparison.Ordinal));
        if (limitLine is null)
        {
            return null;
        }

        var columns = limitLine[LinePrefix.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var softLimit = columns.FirstOrDefault();
        return long.TryParse(softLimit, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) ? limit : null;
    }
}
