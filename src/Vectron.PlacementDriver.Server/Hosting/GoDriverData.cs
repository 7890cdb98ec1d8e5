using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Recognizes the data directory of the Go placement driver. That driver and this program use the same <c>-data-dir</c>
/// flag and the same default path. Starting a new, empty cluster in the Go driver's directory would assign worker and
/// shard ids that are already in use.
/// </summary>
internal static class GoDriverData
{
    private const string NodePrefix = "node-";

    /// <summary>
    /// Throws if the data directory holds data of the Go driver but no data of this program. Writes nothing.
    /// </summary>
    /// <exception cref="DataDirectoryException">The directory belongs to the Go driver.</exception>
    public static void ThrowIfPresent(PlacementDriverOptions options)
    {
        if (HasOwnData(options.NodeDirectory))
        {
            return;
        }

        // Go data in this node's own folder is always refused. Go data in another node's folder is refused only if no
        // node of this program uses the data directory yet.
        var nodeDirectories = ListNodeDirectories(options.DataDirectory);
        var goDataPath = FindGoData(options.NodeDirectory);
        if (goDataPath is null && !nodeDirectories.Any(HasOwnData))
        {
            goDataPath = nodeDirectories.Select(FindGoData).FirstOrDefault(path => path is not null);
        }

        if (goDataPath is not null)
        {
            throw new DataDirectoryException(
                $"data directory {Path.GetFullPath(options.DataDirectory)} holds the data of the Go placement driver ({Path.GetFullPath(goDataPath)}), " +
                "which this program cannot read. Nothing was changed. Restart the Go driver with this directory, start this program with another " +
                "-data-dir and other ports, and run 'vectron-pd import ADDRESS_OF_THE_GO_DRIVER' (see docs/migration.md)");
        }
    }

    private static bool HasOwnData(string nodeDirectory) => File.Exists(Path.Combine(nodeDirectory, "identity.json"));

    // The Go driver keeps the state of node N in node-N/nodehost-N.
    private static string? FindGoData(string nodeDirectory)
    {
        var path = Path.Combine(nodeDirectory, "nodehost-" + Path.GetFileName(nodeDirectory)[NodePrefix.Length..]);
        return Directory.Exists(path) ? path : null;
    }

    private static string[] ListNodeDirectories(string root)
    {
        try
        {
            return [.. Directory.EnumerateDirectories(root, NodePrefix + "*").Order(StringComparer.Ordinal)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Either the directory does not exist yet, or the node will report the error when it opens the directory.
            return [];
        }
    }
}
