using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Lists the files that a node reads when it starts. Copies of a data directory take only these, because anything else
/// in it may be unreadable, huge or a named pipe.
/// </summary>
internal static class NodeFiles
{
    private static readonly string[] MetadataNames =
    [
        "identity.json", "marker.json", "cluster.json", "members.json", "conflict.json", DataDirectory.QuarantineFileName, "log.seal",
        Path.Combine("log", LogEndMarker.FileName),
    ];

    /// <summary>The existing small files, including those that record where the log ends.</summary>
    public static IEnumerable<string> GetMetadataFiles(string directory) => MetadataNames.Select(name => Path.Combine(directory, name)).Where(File.Exists);

    /// <summary>The files of a log in the format of the first release, with its checkpoint first.</summary>
    private static IEnumerable<string> GetLegacyLogFiles(string directory)
    {
        var folder = Path.Combine(directory, "wal");
        string[] stateFileNames = [LogFiles.CheckpointFileName, LogFiles.NodeStateFileName];
        string[] pageFolderNames = ["data", "metadata"];
        var stateFiles = stateFileNames.Select(name => Path.Combine(folder, name)).Where(File.Exists);
        var pages = pageFolderNames
            .SelectMany(name => GetFiles(Path.Combine(folder, name)))
            .Where(page => Path.GetFileName(page).All(char.IsAsciiDigit));
        return stateFiles.Concat(pages);
    }

    /// <summary>All files that a stopped node needs to start again. Only the newest snapshot is included.</summary>
    public static IEnumerable<string> GetAll(string directory) => GetMetadataFiles(directory)
        .Concat(LogSegments.GetSegmentFiles(Path.Combine(directory, "log")))
        .Concat(GetLegacyLogFiles(directory))
        .Concat(GetNewestSnapshotIfAny(directory));

    private static IEnumerable<string> GetNewestSnapshotIfAny(string directory) =>
        GetFiles(Path.Combine(directory, "snapshots"))
            .Where(IsSnapshot)
            .OrderByDescending(GetSnapshotIndex)
            .Take(1);

    private static string[] GetFiles(string folder) => Directory.Exists(folder) ? Directory.GetFiles(folder) : [];

    private static bool IsSnapshot(string path) => GetSnapshotIndex(path) is not null;

    private static long? GetSnapshotIndex(string path) =>
        SnapshotFile.TryParseFileName(path, out var index, out _) ? index : null;
}
