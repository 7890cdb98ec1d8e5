using System.Formats.Tar;
using System.IO.Compression;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication.Offline;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>The data that a release stored: the directory of a node that was killed under load, and backups.</summary>
internal static class ReleasedData
{
    public const string NodeDirectory = "node-1";

    /// <summary>The backup that holds the whole state. A release may have other backups, in earlier formats.</summary>
    public const string Backup = "backup";

    /// <summary>Returns the names of the release's data directory and of all its backups.</summary>
    public static IEnumerable<string> GetSources(Release release) =>
    [
        NodeDirectory,
        Backup,
        .. Directory.GetFiles(release.GetGoldenFilePath("data"), $"{Backup}-*.jsonl")
            .Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal),
    ];

    /// <summary>Extracts the node's data directory into a new temporary folder, which the caller must delete.</summary>
    public static async Task<string> ExtractDataDirectoryAsync(Release release)
    {
        var folder = Directory.CreateTempSubdirectory("vectron-pd-released-").FullName;
        var archive = new GZipStream(File.OpenRead(release.GetGoldenFilePath("data/node-1.tar.gz")), CompressionMode.Decompress);
        await using (archive)
        {
            await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false);
        }

        return folder;
    }

    /// <summary>Reads the state from the data directory or from a backup.</summary>
    public static async Task<PlacementSnapshot> ReadStateAsync(Release release, string source)
    {
        if (source != NodeDirectory)
        {
            await using var file = File.OpenRead(release.GetGoldenFilePath($"data/{source}.jsonl"));
            return SnapshotCodec.Read(file);
        }

        var folder = await ExtractDataDirectoryAsync(release);
        try
        {
            return (await OfflineDirectory.ReadAsync(folder, index: null, withUncommitted: false, CancellationToken.None)).State;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
