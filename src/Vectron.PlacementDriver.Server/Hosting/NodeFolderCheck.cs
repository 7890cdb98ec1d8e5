using System.Globalization;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Recognizes a <c>-data-dir</c> that names a node's own folder instead of its parent. The node would ignore the data
/// there, and start empty in a new folder inside it.
/// </summary>
internal static class NodeFolderCheck
{
    private const string NodePrefix = "node-";

    /// <summary>Returns a warning if the node already has data in such an inner folder. Writes nothing.</summary>
    /// <exception cref="DataDirectoryException">The node would start empty inside a node's folder.</exception>
    public static string[] Run(PlacementDriverOptions options)
    {
        var outer = Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.DataDirectory));
        if (!IsNodeFolder(outer))
        {
            return [];
        }

        var inner = Path.GetFullPath(options.NodeDirectory);
        if (IsNodeFolder(inner))
        {
            return
            [
                $"-data-dir {outer} is itself a node's folder, whose data is ignored: this node uses {inner}. "
                + "To compare the two, stop the node and run 'vectron-placementdriver inspect' on each",
            ];
        }

        throw new DataDirectoryException(
            $"-data-dir {outer} is a node's own folder, so this node would start empty in {inner}. "
            + $"Nothing was changed. To use the data, {DescribeRemedy(outer, inner)}");
    }

    /// <summary>Lists the node folders inside a path that is a node's folder itself.</summary>
    public static IEnumerable<string> FindInnerFolders(string path) =>
        IsNodeFolder(path) ? Directory.GetDirectories(path, NodePrefix + "*").Where(IsNodeFolder) : [];

    private static string DescribeRemedy(string outer, string inner)
    {
        var name = Path.GetFileName(outer);
        if (name.StartsWith(NodePrefix, StringComparison.Ordinal)
            && ulong.TryParse(name[NodePrefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return $"start with -data-dir {Path.GetDirectoryName(outer)} and -node-id {id}";
        }

        return $"move the folder's contents into {inner}, or mount the volume there";
    }

    // Either file is enough, because a damaged folder may have lost the other.
    private static bool IsNodeFolder(string path) =>
        HasNodeFileHeader(Path.Combine(path, "identity.json")) || HasNodeFileHeader(Path.Combine(path, "marker.json"));

    // Other programs use these file names too.
    private static bool HasNodeFileHeader(string file)
    {
        try
        {
            return new FileInfo(file) is { Exists: true } info
                && info.Length <= FileSizeLimit.NodeRecord.MaxBytes
                && FileSizeLimit.NodeRecord.ReadText(file).StartsWith("vectron-", StringComparison.Ordinal);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A node's files are unreadable after another user has copied them.
            return true;
        }
    }
}
