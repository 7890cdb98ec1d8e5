using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Manages the backup files of one node: its scheduled backups, and the extra backup that it takes between them when
/// the placement changes. The folder may also hold other nodes' backups and unrelated files, so only files with this
/// node's name pattern are touched.
/// </summary>
/// <remarks>
/// The caller runs <see cref="Save"/>, and then <see cref="DeleteOldBackups"/>. If a scheduled backup fails because the
/// volume is full, the caller runs <see cref="MakeRoom"/> and saves again.
/// </remarks>
/// <param name="path">The folder.</param>
/// <param name="nodeId">This node's id.</param>
/// <param name="createFile">Creates a file for writing; null to use the file system directly.</param>
internal sealed class BackupFolder(string path, ulong nodeId, Func<string, Stream>? createFile = null)
{
    private const int BufferBytes = 1 << 20;
    private const int BlockBytes = 4096;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    // How much the last failed Save wrote. On a full volume, that is the room that was left. Unlike the volume's free
    // space, this number also reflects a quota.
    private long bytesThatFitInFailedSave;

    /// <summary>
    /// Returns the time of this node's newest scheduled backup of the given state or an earlier state; null if there is
    /// none. Backups with a time in the future do not count, because their age is unknown.
    /// </summary>
    public DateTimeOffset? FindNewestBackupTime(PlacementSnapshot state, DateTimeOffset now)
    {
        var scheduled = ListNewestFirstUpTo(state, now).Where(backup => !BackupFileNames.IsExtra(backup.Path));
        return scheduled.FirstOrDefault(backup => backup.Time <= now)?.Time;
    }

    /// <summary>Whether a backup has the state's newest worker and its present assignments.</summary>
    public bool HasPlacementOf(PlacementSnapshot state, DateTimeOffset now) =>
        ListNewestFirstUpTo(state, now).Any(backup => BackupContent.HasPlacementOf(backup.Path, state));

    /// <summary>Writes a backup to a temporary file, verifies it, and then renames it.</summary>
    /// <returns>The path of the backup.</returns>
    /// <exception cref="IOException">
    /// The backup cannot be written, or the file failed verification: its content differs from the state that was written.
    /// </exception>
    public string Save(PlacementSnapshot state, DateTimeOffset now, bool isExtra)
    {
        var names = new BackupFileNames(state.Identity!, nodeId);
        CreateFolder();
        var file = Path.Combine(path, names.GetName(now, state.AppliedIndex, isExtra));

        // The temporary file always has the same name, so a leftover from an earlier crash is deleted here.
        var temporaryPath = Path.Combine(path, names.TemporaryName);
        File.Delete(temporaryPath);
        try
        {
            WriteFile(temporaryPath, state);
            BackupContent.Verify(temporaryPath, state);
            File.Move(temporaryPath, file, overwrite: true);
            return file;
        }
        catch
        {
            var unfinished = new FileInfo(temporaryPath);
            bytesThatFitInFailedSave = unfinished.Exists ? unfinished.Length : 0;
            File.Delete(temporaryPath);
            throw;
        }
    }

    /// <summary>Deletes the files that a new backup replaces. An extra backup replaces no scheduled one.</summary>
    /// <param name="state">The state that was just saved.</param>
    /// <param name="now">The time at which it was saved.</param>
    /// <param name="savedPath">The backup that was just saved. It is never deleted.</param>
    /// <param name="retainedCount">How many scheduled backups to keep, including the new backup.</param>
    public void DeleteOldBackups(PlacementSnapshot state, DateTimeOffset now, string savedPath, int retainedCount)
    {
        var oldFiles = ListDeletableFiles(state, now).FindAll(file => file != savedPath);
        oldFiles.FindAll(BackupFileNames.IsExtra).ForEach(File.Delete);
        if (!BackupFileNames.IsExtra(savedPath))
        {
            FindSurplus(oldFiles, retainedCount).ForEach(File.Delete);
        }
    }

    /// <summary>
    /// Makes room for a scheduled backup by deleting the files that it would replace anyway. The backups beyond the
    /// retained count are deleted first. If there are none, the extra backup is deleted. An intact backup always stays.
    /// </summary>
    /// <returns>The number of deleted files.</returns>
    public int MakeRoom(PlacementSnapshot state, DateTimeOffset now, int retainedCount)
    {
        var files = ListDeletableFiles(state, now);
        var filesToDelete = FindSurplus(files, retainedCount);
        if (filesToDelete.Count == 0 && MayDeleteExtras(files, state))
        {
            filesToDelete = files.FindAll(BackupFileNames.IsExtra);
        }

        filesToDelete.ForEach(File.Delete);
        return filesToDelete.Count;
    }

    private void CreateFolder()
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, OwnerOnly);
        }
    }

    private void WriteFile(string file, PlacementSnapshot state)
    {
        using var output = createFile?.Invoke(file) ?? new FileStream(file, CreatePrivateFileOptions());
        SnapshotCodec.Write(state, output);
        output.Flush();
    }

    // A backup holds the whole state, so other users must not read it. A write returns only when its data is on disk.
    private static FileStreamOptions CreatePrivateFileOptions()
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = BufferBytes,
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return options;
    }

    // Returns the newest file first. After the cluster was reset to older data, a backup may be the only record of the
    // lost changes. So a backup with a higher log index than the state's is not deletable.
    private List<string> ListDeletableFiles(PlacementSnapshot state, DateTimeOffset now)
    {
        var filesOfCluster = ListNewestFirstUpTo(state, now)
            .Select(backup => backup.Path)
            .Where(file => BackupContent.BelongsTo(file, state.Identity!));

        // A reset cluster may reach a backup's log index again, so a backup also stays if it has worker or shard ids
        // that the state has not assigned yet.
        return [.. filesOfCluster.Where(file => !BackupContent.HasNewerIds(file, state))];
    }

    // Returns the scheduled backups beyond retainedCount. The new backup counts too, but is not among the old files.
    private static List<string> FindSurplus(List<string> oldFilesNewestFirst, int retainedCount)
    {
        var scheduled = oldFilesNewestFirst.FindAll(file => !BackupFileNames.IsExtra(file));
        var retainedOldCount = retainedCount - 1;
        var surplus = scheduled.Skip(retainedOldCount).ToList();
        if (surplus.Count == 0)
        {
            return surplus;
        }

        // The newest intact backup always stays.
        if (scheduled.Find(BackupContent.IsIntact) is { } newestIntact)
        {
            _ = surplus.Remove(newestIntact);
        }

        return surplus;
    }

    private bool MayDeleteExtras(List<string> files, PlacementSnapshot state)
    {
        var extras = files.FindAll(BackupFileNames.IsExtra);
        if (extras.Count == 0)
        {
            return false;
        }

        var hasIntactScheduledBackup = files.Except(extras).Any(BackupContent.IsIntact);
        if (!hasIntactScheduledBackup)
        {
            return false;
        }

        // The extra backup has the newest state, so give it up only if the new backup will then fit.
        var roomAfterDeletion = bytesThatFitInFailedSave + extras.Sum(GetSizeOnDisk);
        return roomAfterDeletion >= SnapshotCodec.GetLength(state);
    }

    private static long GetSizeOnDisk(string file)
    {
        var blocksRoundedUp = (new FileInfo(file).Length + BlockBytes - 1) / BlockBytes;
        return blocksRoundedUp * BlockBytes;
    }

    // Lists this node's backups up to the state's log index, newest first.
    private IEnumerable<ListedBackup> ListNewestFirstUpTo(PlacementSnapshot state, DateTimeOffset now)
    {
        if (!Directory.Exists(path))
        {
            return [];
        }

        var names = new BackupFileNames(state.Identity!, nodeId);
        var backups = new List<ListedBackup>();
        foreach (var file in Directory.EnumerateFiles(path))
        {
            if (names.Parse(file) is { } parsed && parsed.Index <= state.AppliedIndex)
            {
                backups.Add(new ListedBackup(file, parsed.Time, parsed.Index));
            }
        }

        // The log index counts more than the time, because the clock may have been wrong.
        return backups.OrderByDescending(backup => backup.Index)
            .ThenBy(backup => backup.Time > now) // Times in the future come last.
            .ThenByDescending(backup => backup.Time);
    }

    private sealed record ListedBackup(string Path, DateTimeOffset Time, long Index);
}
