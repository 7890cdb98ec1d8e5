using System.Globalization;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Backs up the data directory before a leader's snapshot replaces its content. The offline commands can
/// read a copy like any data directory. Snapshots and log segments are hard-linked, so a copy is fast and needs no more
/// space than the node used before.
/// </summary>
internal static class ReplacedCopies
{
    /// <summary>The folder in the data directory that holds the copies.</summary>
    public const string FolderName = "replaced";

    /// <summary>The number of copies to keep. The oldest is deleted first.</summary>
    public const int Kept = 2;

    /// <summary>Copies the directory. Nothing may be appended to the log during this call.</summary>
    /// <returns>The copy's folder, which is named after the commit index.</returns>
    public static string Add(DataDirectory directory, SnapshotStore snapshots, long commitIndex)
    {
        var copiesFolder = Directory.CreateDirectory(Path.Combine(directory.Path, FolderName)).FullName;
        var copy = Path.Combine(copiesFolder, commitIndex.ToString("D20", CultureInfo.InvariantCulture));
        var unfinished = Path.Combine(copiesFolder, "copy" + DurableFile.UnfinishedSuffix);
        DurableFile.DeleteDirectory(unfinished);
        try
        {
            CopyFiles(unfinished, directory, snapshots);
            DurableFile.DeleteDirectory(copy); // A failed snapshot installation may have left one.
            Directory.Move(unfinished, copy);
        }
        finally
        {
            DurableFile.DeleteDirectory(unfinished);
        }

        DurableFile.SynchronizeDirectory(copiesFolder);
        DurableFile.SynchronizeDirectory(directory.Path);
        foreach (var old in Directory.GetDirectories(copiesFolder).Where(other => other != copy).OrderDescending(StringComparer.Ordinal).Skip(Kept - 1))
        {
            DurableFile.DeleteDirectory(old);
        }

        return copy;
    }

    // Copy the files that record the log's end first, then the log, then the snapshot. In this order, the copy is
    // complete even if a new snapshot finishes meanwhile.
    private static void CopyFiles(string target, DataDirectory directory, SnapshotStore snapshots)
    {
        var space = new FreeSpace(directory.Path);
        string[] metadataFiles = [.. Directory.GetFiles(directory.Path, "*.json"), directory.SealPath, Path.Combine(directory.LogPath, LogEnd.FileName)];
        foreach (var file in metadataFiles.Where(File.Exists))
        {
            Copy(file, DestinationOf(file), space);
        }

        // Link the newest segment first, because old ones may be deleted meanwhile and the copy must have no gap.
        _ = LogSegments.FilesIn(directory.LogPath).Reverse().All(segment => TryLink(segment, DestinationOf(segment), space));
        if (Directory.Exists(directory.LegacyLogPath))
        {
            foreach (var file in Directory.GetFiles(directory.LegacyLogPath, "*", SearchOption.AllDirectories).OrderBy(file => file.Length))
            {
                Copy(file, DestinationOf(file), space);
            }
        }

        if (snapshots.Current is { } snapshot && !TryLink(snapshot.Path, DestinationOf(snapshot.Path), space))
        {
            throw new FileNotFoundException($"{snapshot.Path} was replaced meanwhile");
        }

        foreach (var folder in Directory.GetDirectories(target, "*", SearchOption.AllDirectories).Append(target))
        {
            DurableFile.SynchronizeDirectory(folder);
        }

        string DestinationOf(string file)
        {
            var destination = Path.Combine(target, Path.GetRelativePath(directory.Path, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(destination)!);
            return destination;
        }
    }

    // Returns false if the file no longer exists.
    private static bool TryLink(string file, string destination, FreeSpace space)
    {
        if (!DurableFile.TryLink(file, destination) && File.Exists(file))
        {
            Copy(file, destination, space);
        }

        return File.Exists(destination);
    }

    private static void Copy(string file, string destination, FreeSpace space)
    {
        using var source = DurableFile.OpenWithoutLock(file);
        if (!space.HasRoomFor(source.Length))
        {
            throw new IOException($"the disk has no room for a copy of {file}. Free some space");
        }

        using var copy = DurableFile.Create(destination);
        source.CopyTo(copy);
        copy.Flush();
    }
}
