using System.Formats.Tar;
using System.IO.Compression;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Replication.Offline;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>The data that a release stored: the directory of a node that was killed under load, and a backup.</summary>
internal static class ReleasedData
{
    /// <summary>A fresh copy of the node's directory, inside a folder that the caller deletes.</summary>
    public static async Task<string> CopyDirectoryAsync(Release release)
    {
        var folder = Directory.CreateTempSubdirectory("vectron-pd-released-").FullName;
        var packed = new GZipStream(File.OpenRead(release.PathOf("data/node-1.tar.gz")), CompressionMode.Decompress);
        await using (packed)
        {
            await TarFile.ExtractToDirectoryAsync(packed, folder, overwriteFiles: false);
        }

        return folder;
    }

    /// <summary>The state that the directory or the backup holds.</summary>
    public static async Task<PlacementSnapshot> ReadAsync(Release release, bool backup)
    {
        if (backup)
        {
            await using var file = File.OpenRead(release.PathOf("data/backup.jsonl"));
            return SnapshotCodec.Read(file);
        }

        var folder = await CopyDirectoryAsync(release);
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
