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
        var all = Directory.CreateDirectory(Path.Combine(directory.Path, FolderName)).FullName;
        var copy = Path.Combine(all, commitIndex.ToString("D20", CultureInfo.InvariantCulture));
        var unfinished = Path.Combine(all, "copy" + DurableFile.UnfinishedSuffix);
        DurableFile.DeleteDirectory(unfinished);
        try
        {
            Fill(unfinished, directory, snapshots);
            DurableFile.DeleteDirectory(copy); // A failed snapshot installation may have left one.
            Directory.Move(unfinished, copy);
        }
        finally
        {
            DurableFile.DeleteDirectory(unfinished);
        }

        DurableFile.SynchronizeDirectory(all);
        DurableFile.SynchronizeDirectory(directory.Path);
        foreach (var old in Directory.GetDirectories(all).Where(other => other != copy).OrderDescending(StringComparer.Ordinal).Skip(Kept - 1))
        {
            DurableFile.DeleteDirectory(old);
        }

        return copy;
    }

    // Copy the files that record the log's end first, then the log, then the snapshot. In this order, the copy is
    // complete even if a new snapshot finishes meanwhile.
    private static void Fill(string target, DataDirectory directory, SnapshotStore snapshots)
    {
        var space = new FreeSpace(directory.Path);
        string[] small = [.. Directory.GetFiles(directory.Path, "*.json"), directory.SealPath, Path.Combine(directory.LogPath, LogEnd.FileName)];
        foreach (var file in small.Where(File.Exists))
        {
            Copy(file, PlaceOf(file), space);
        }

        // Link the newest segment first, because old ones may be deleted meanwhile and the copy must have no gap.
        _ = LogSegments.FilesIn(directory.LogPath).Reverse().All(segment => TryLink(segment, PlaceOf(segment), space));
        if (Directory.Exists(directory.FirstLogPath))
        {
            foreach (var file in Directory.GetFiles(directory.FirstLogPath, "*", SearchOption.AllDirectories).OrderBy(file => file.Length))
            {
                Copy(file, PlaceOf(file), space);
            }
        }

        if (snapshots.Current is { } snapshot && !TryLink(snapshot.Path, PlaceOf(snapshot.Path), space))
        {
            throw new FileNotFoundException($"{snapshot.Path} was replaced meanwhile");
        }

        foreach (var folder in Directory.GetDirectories(target, "*", SearchOption.AllDirectories).Append(target))
        {
            DurableFile.SynchronizeDirectory(folder);
        }

        string PlaceOf(string file)
        {
            var place = Path.Combine(target, Path.GetRelativePath(directory.Path, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(place)!);
            return place;
        }
    }

    // Returns false if the file no longer exists.
    private static bool TryLink(string file, string place, FreeSpace space)
    {
        if (!DurableFile.TryLink(file, place) && File.Exists(file))
        {
            Copy(file, place, space);
        }

        return File.Exists(place);
    }

    private static void Copy(string file, string place, FreeSpace space)
    {
        using var source = DurableFile.OpenWithoutLock(file);
        if (!space.HasRoomFor(source.Length))
        {
            throw new IOException($"the disk has no room for a copy of {file}. Free some space");
        }

        using var copy = DurableFile.Create(place);
        source.CopyTo(copy);
        copy.Flush();
    }
}
