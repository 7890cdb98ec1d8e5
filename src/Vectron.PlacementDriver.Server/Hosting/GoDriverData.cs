using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Recognizes the data directory of the Go placement driver. That driver and this program use the same <c>-data-dir</c>
/// flag and the same default path. Starting a new, empty cluster in the Go driver's directory would assign worker and
/// shard ids that are already in use.
/// </summary>
/// <remarks>
/// In both programs, each node has its own folder in the data directory. Node 2 of this program writes
/// <c>node-2/identity.json</c>, and node 2 of the Go driver writes <c>node-2/nodehost-2</c>.
/// </remarks>
internal static class GoDriverData
{
    private const string NodePrefix = "node-";
    private const string GoDataPrefix = "nodehost-";

    /// <summary>
    /// Throws if the data directory holds data of the Go driver but no data of this program. Writes nothing.
    /// </summary>
    /// <exception cref="DataDirectoryException">The directory belongs to the Go driver.</exception>
    public static void ThrowIfPresent(PlacementDriverOptions options)
    {
        if (FindConflictingGoData(options) is { } goDataPath)
        {
            throw new DataDirectoryException(
                $"data directory {Path.GetFullPath(options.DataDirectory)} holds the data of the Go placement driver " +
                $"({Path.GetFullPath(goDataPath)}), which this program cannot read. Nothing was changed. " +
                "Restart the Go driver on its data, start this program with another -data-dir and other " +
                "ports, and run 'vectron-pd import ADDRESS_OF_THE_GO_DRIVER' (see docs/appendices/migration.md)");
        }
    }

    private static string? FindConflictingGoData(PlacementDriverOptions options)
    {
        if (HasDataOfThisProgram(options.NodeDirectory))
        {
            return null;
        }

        return FindGoData(options.NodeDirectory) ?? FindConflictingGoDataOfOtherNodes(options.DataDirectory);
    }

    // Go data in other nodes' folders is tolerated once a node of this program uses the data directory.
    private static string? FindConflictingGoDataOfOtherNodes(string dataDirectory)
    {
        var nodeDirectories = ListDirectories(dataDirectory, NodePrefix);
        if (nodeDirectories.Any(HasDataOfThisProgram))
        {
            return null;
        }

        // The data directory may also be a Go node's own folder.
        return nodeDirectories.Select(FindGoData).FirstOrDefault(path => path is not null)
            ?? ListDirectories(dataDirectory, GoDataPrefix).FirstOrDefault();
    }

    private static bool HasDataOfThisProgram(string nodeDirectory) =>
        File.Exists(Path.Combine(nodeDirectory, "identity.json"));

    private static string? FindGoData(string nodeDirectory)
    {
        var nodeId = Path.GetFileName(nodeDirectory)[NodePrefix.Length..];
        var path = Path.Combine(nodeDirectory, GoDataPrefix + nodeId);
        return Directory.Exists(path) ? path : null;
    }

    private static string[] ListDirectories(string root, string prefix)
    {
        try
        {
            return [.. Directory.EnumerateDirectories(root, prefix + "*").Order(StringComparer.Ordinal)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Either the directory does not exist yet, or the node will report the error when it opens the directory.
            return [];
        }
    }
}
