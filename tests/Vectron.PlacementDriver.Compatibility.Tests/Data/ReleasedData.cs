using System.Formats.Tar;
using System.IO.Compression;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>The data that a release stored: the directories of killed nodes, and backups.</summary>
internal static class ReleasedData
{
    /// <summary>The directory of a node that was killed under load. A release may have other directories.</summary>
    public const string NodeDirectory = "node-1";

    /// <summary>The backup that holds the whole state. A release may have other backups, in earlier formats.</summary>
    public const string Backup = "backup";

    /// <summary>Returns the names of the release's data directories and backups.</summary>
    public static IEnumerable<string> GetSources(Release release) =>
    [
        NodeDirectory,
        Backup,
        .. FindVariants(release, NodeDirectory, ".tar.gz"),
        .. FindVariants(release, Backup, ".jsonl"),
    ];

    /// <summary>Extracts the node's data directory into a new temporary folder, which the caller must delete.</summary>
    public static async Task<string> ExtractDataDirectoryAsync(Release release, string source = NodeDirectory)
    {
        var folder = Directory.CreateTempSubdirectory("vectron-pd-released-").FullName;
        var path = release.GetGoldenFilePath($"data/{source}.tar.gz");
        var archive = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        await using (archive)
        {
            await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false);
        }

        return folder;
    }

    /// <summary>Reads the state from a data directory or from a backup.</summary>
    public static async Task<PlacementSnapshot> ReadStateAsync(Release release, string source)
    {
        if (source.StartsWith(Backup, StringComparison.Ordinal))
        {
            await using var file = File.OpenRead(release.GetGoldenFilePath($"data/{source}.jsonl"));
            return SnapshotCodec.Read(file);
        }

        var folder = await ExtractDataDirectoryAsync(release, source);
        try
        {
            return (await OfflineDirectory.ReadAsync(folder, index: null, withUncommitted: false, CancellationToken.None)).State;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static IEnumerable<string> FindVariants(Release release, string source, string extension) =>
        Directory.GetFiles(release.GetGoldenFilePath("data"), $"{source}-*{extension}")
            .Select(path => Path.GetFileName(path)[..^extension.Length])
            .Order(StringComparer.Ordinal);
}
