using System.Globalization;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>How many files this process may have open; connections are files too.</summary>
internal static class FileLimit
{
    private const string Path = "/proc/self/limits";
    private const string LinePrefix = "Max open files";

    /// <summary>The current limit; null where the system reports none.</summary>
    public static long? Read() => File.Exists(Path) ? Find(File.ReadLines(Path)) : null;

    /// <summary>
    /// Finds the limit in the lines of <c>/proc/self/limits</c> (proc_pid_limits(5)): name, soft limit, hard limit, unit.
    /// </summary>
    public static long? Find(IEnumerable<string> lines) =>
        lines.FirstOrDefault(line => line.StartsWith(LinePrefix, StringComparison.Ordinal)) is { } limitLine
        && long.TryParse(
            limitLine[LinePrefix.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault(),
            NumberStyles.None, CultureInfo.InvariantCulture, out var limit)
            ? limit
            : null;
}
