using System.Globalization;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Backs up the data directory before a leader's snapshot replaces its content. The offline commands can read a backup
/// like any data directory. Snapshots and log segments are hard-linked, so a backup is fast and takes only the space
/// that these files already occupied.
/// </summary>
internal static class DataDirectoryBackups
{
    /// <summary>The folder in the data directory that holds the backups.</summary>
    public const string FolderName = "replaced";

    /// <summary>How many backups the folder may hold at most.</summary>
    public const int MaxBackups = 16;

    /// <summary>The number of backups that remain even if they are old or the disk is short of space.</summary>
    public const int MinBackups = 2;

    /// <summary>How long an operator has to notice that a backup is needed.</summary>
    public static readonly TimeSpan RetentionTime = TimeSpan.FromDays(7);

    /// <summary>Backs up the data directory. Nothing may be appended to the log during this call.</summary>
    /// <returns>The backup's folder, which is named after the commit index.</returns>
    public static string Create(DataDirectory directory, SnapshotStore snapshots, long commitIndex)
    {
        var backupsFolder = Path.Combine(directory.Path, FolderName);
        directory.EnsureFolder(backupsFolder);
        var backupPath = Path.Combine(backupsFolder, commitIndex.ToString("D20", CultureInfo.InvariantCulture));
        var unfinishedPath = Path.Combine(backupsFolder, "copy" + DurableFile.TempSuffix);
        DurableFile.DeleteDirectory(unfinishedPath);
        try
        {
            CopyFiles(unfinishedPath, directory, snapshots);
            DurableFile.DeleteDirectory(backupPath); // A failed snapshot installation may have left a backup behind.
            Directory.Move(unfinishedPath, backupPath);
        }
        finally
        {
            DurableFile.DeleteDirectory(unfinishedPath);
        }

        DurableFile.SynchronizeDirectory(backupsFolder);
        DurableFile.SynchronizeDirectory(directory.Path);
        return backupPath;
    }

    /// <summary>
    /// Chooses the backups to delete: those that have expired, and those for which there is no room. Older backups get
    /// the room first. An old backup may hold the only copy of writes that the cluster has lost, so later, routine
    /// backups must not displace it before it expires.
    /// </summary>
    /// <param name="newestPath">The backup that was just created. It is always kept.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isDiskShort">Whether to keep only <see cref="MinBackups"/>.</param>
    public static List<string> FindSurplus(string newestPath, DateTimeOffset now, bool isDiskShort)
    {
        var othersOldestFirst = Directory.GetDirectories(Path.GetDirectoryName(newestPath)!)
            .Where(path => path != newestPath)
            .Order(StringComparer.Ordinal)
            .ToList();

        // The backup that was just created counts towards both limits.
        const int MinOthers = MinBackups - 1, MaxOthers = MaxBackups - 1;

        // The most recent backups never expire, so that MinBackups remain however old they are.
        var expired = othersOldestFirst.SkipLast(MinOthers).Where(path => IsPastRetention(path, now)).ToList();
        var unexpiredOldestFirst = othersOldestFirst.Except(expired);

        var room = isDiskShort ? MinOthers : MaxOthers;
        var withoutRoom = unexpiredOldestFirst.Skip(room);
        return [.. expired, .. withoutRoom];
    }

    private static bool IsPastRetention(string backupPath, DateTimeOffset now)
    {
        var age = now - Directory.GetLastWriteTimeUtc(backupPath);
        return age > RetentionTime;
    }

    // First copy the metadata, which records where the log ends, then the log, then the snapshot. This order keeps the
    // backup complete even if the node finishes writing a new snapshot in the meantime.
    private static void CopyFiles(string target, DataDirectory directory, SnapshotStore snapshots)
    {
        string PrepareDestination(string file)
        {
            var destination = Path.Combine(target, Path.GetRelativePath(directory.Path, file));
            directory.EnsureFolder(Path.GetDirectoryName(destination)!);
            return destination;
        }

        var space = new FreeSpaceGuard(directory.Path);
        foreach (var file in NodeFiles.GetMetadataFiles(directory.Path))
        {
            Copy(file, PrepareDestination(file), space);
        }

        // Link the newest segment first, because old ones may be deleted meanwhile and the backup must have no gap.
        foreach (var segment in LogSegments.GetSegmentFiles(directory.LogPath).Reverse())
        {
            if (!TryLinkOrCopy(segment, PrepareDestination(segment), space))
            {
                break;
            }
        }

        if (snapshots.Current is { } snapshot)
        {
            var isBackedUp = TryLinkOrCopy(snapshot.Path, PrepareDestination(snapshot.Path), space);
            if (!isBackedUp)
            {
                throw new FileNotFoundException($"{snapshot.Path} was replaced by a newer snapshot during the backup");
            }
        }

        foreach (var folder in Directory.GetDirectories(target, "*", SearchOption.AllDirectories).Append(target))
        {
            DurableFile.SynchronizeDirectory(folder);
        }
    }

    // Returns false if the file no longer exists.
    private static bool TryLinkOrCopy(string file, string destination, FreeSpaceGuard space)
    {
        var isLinked = DurableFile.TryCreateHardLink(file, destination);
        if (!isLinked && File.Exists(file))
        {
            Copy(file, destination, space);
        }

        return File.Exists(destination);
    }

    private static void Copy(string file, string destination, FreeSpaceGuard space)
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
