using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Saves and lists the backup files of one node. <see cref="BackupRetention"/> deletes the old ones. The folder may
/// also hold other nodes' backups and unrelated files, so only files with this node's name pattern are touched. A
/// backup is either <em>scheduled</em>, or an <em>extra</em> one that was taken between two scheduled ones.
/// </summary>
/// <param name="path">The folder.</param>
/// <param name="nodeId">This node's id.</param>
/// <param name="createFile">Creates a file for writing; null to use the file system directly.</param>
internal sealed class BackupFolder(string path, ulong nodeId, Func<string, Stream>? createFile = null)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The backups that <see cref="Review"/> has found to be ahead of the state.</summary>
    public NewerBackups NewerBackups { get; } = new();

    /// <summary>
    /// The size that the file had reached when <see cref="Save"/> last failed. If the volume was full, that is the room
    /// that was left. Unlike the volume's free space, it also reflects a quota.
    /// </summary>
    public long FreeBytesAtFailedSave { get; private set; }

    /// <summary>Writes a backup to a temporary file, verifies it, and then renames it.</summary>
    /// <returns>The path of the backup.</returns>
    /// <exception cref="IOException">
    /// The backup cannot be written, or the file failed verification: its content differs from the state that was written.
    /// </exception>
    public string Save(PlacementSnapshot state, DateTimeOffset now, BackupKind kind)
    {
        var names = new BackupFileNames(state.Identity!, nodeId);
        CreateFolder();
        var file = Path.Combine(path, names.GetName(now, state.AppliedIndex, kind));

        // The temporary file always has the same name, so a leftover from an earlier crash is deleted here.
        var temporaryPath = Path.Combine(path, names.TemporaryName);
        File.Delete(temporaryPath);
        try
        {
            WriteFile(temporaryPath, state);
            BackupContent.Verify(temporaryPath, state);
            DurableFile.Publish(temporaryPath, file, overwrite: true);
            return file;
        }
        catch
        {
            var unfinished = new FileInfo(temporaryPath);
            FreeBytesAtFailedSave = unfinished.Exists ? unfinished.Length : 0;
            File.Delete(temporaryPath);
            throw;
        }
    }

    /// <summary>
    /// Returns the time of this node's newest scheduled backup of the given state or an earlier state; null if there is
    /// none. Backups with a time in the future do not count, because their age is unknown.
    /// </summary>
    public DateTimeOffset? FindNewestScheduledTime(PlacementSnapshot state, DateTimeOffset now)
    {
        var backups = SortNewestFirst(ListByNameUpTo(state), now);
        var scheduled = backups.Where(backup => !BackupFileNames.IsExtra(backup.Path));
        return scheduled.FirstOrDefault(backup => backup.Time <= now)?.Time;
    }

    /// <summary>Whether some backup has the same next worker id and assignments epoch as the state.</summary>
    public bool HasBackupWithPlacementOf(PlacementSnapshot state, DateTimeOffset now)
    {
        var backups = SortNewestFirst(ListByNameUpTo(state), now);
        var lastDecidedUnixMs = FindLastDecision(state);
        return backups.Select(backup => BackupOutline.ReadTotals(backup.Path)).Any(totals =>
            totals.NextWorkerId == state.NextWorkerId
            && totals.AssignmentsEpoch == state.AssignmentsEpoch
            && totals.ClockUnixMs >= lastDecidedUnixMs);
    }

    /// <summary>
    /// Whether a name was revoked or admitted after the last backup with the cluster's number. An earlier cluster's
    /// backup counts, so that a mere restore does not make its outdated state the newest file.
    /// </summary>
    public bool LacksRevocationsOf(PlacementSnapshot state)
    {
        var backups = Directory.Exists(path) ? BackupOutline.ReadAllTotals(path) : [];
        var savedUnixMs = backups.Where(backup => backup.ClusterNumber == state.Identity!.Number)
            .Select(backup => backup.ClockUnixMs)
            .DefaultIfEmpty()
            .Max();
        return FindLastDecision(state) > savedUnixMs;
    }

    /// <summary>Protects the <see cref="NewerBackups"/>, and returns this node's backups of the cluster.</summary>
    /// <param name="state">A state that was read after this node's last backup began.</param>
    public HashSet<string> Review(PlacementSnapshot state)
    {
        var backups = ListByName(state)
            .Select(backup => BackupOutline.ReadTotals(backup.Path))
            .Where(totals => totals.ClusterUid == state.Identity!.Uid)
            .ToList();
        NewerBackups.Review(backups, state);
        return [.. backups.Select(backup => backup.Path)];
    }

    /// <summary>Lists the files that <see cref="BackupRetention"/> may delete, newest first.</summary>
    public List<string> ListForRetention(PlacementSnapshot state, DateTimeOffset now)
    {
        var filesOfCluster = Review(state);
        var backups = SortNewestFirst(ListByNameUpTo(state), now);
        return [.. backups.Select(backup => backup.Path).Where(filesOfCluster.Contains)];
    }

    private static long FindLastDecision(PlacementSnapshot state) =>
        state.Revocations?.Max(revocation => revocation.DecidedUnixMs) ?? 0;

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
        // A backup holds the whole state, so other users must not read it.
        using var output = createFile?.Invoke(file) ?? DurableFile.CreateNew(file, isPrivate: true);
        SnapshotCodec.Write(state, output);
        output.Flush();
    }

    // Lists the backups that lead up to the state.
    private List<ListedBackup> ListByNameUpTo(PlacementSnapshot state) =>
        ListByName(state).FindAll(backup => backup.Index <= state.AppliedIndex && !NewerBackups.Contains(backup.Path));

    // Lists this node's backups of the cluster. It opens no file.
    private List<ListedBackup> ListByName(PlacementSnapshot state)
    {
        if (!Directory.Exists(path))
        {
            return [];
        }

        var names = new BackupFileNames(state.Identity!, nodeId);
        var backups = new List<ListedBackup>();
        foreach (var file in Directory.EnumerateFiles(path))
        {
            if (names.Parse(file) is { } parsed)
            {
                backups.Add(new ListedBackup(file, parsed.Time, parsed.Index));
            }
        }

        return backups;
    }

    // The log index counts more than the time, because the clock may have been wrong.
    private static IEnumerable<ListedBackup> SortNewestFirst(List<ListedBackup> backups, DateTimeOffset now) => backups
        .OrderByDescending(backup => backup.Index)
        .ThenBy(backup => backup.Time > now) // Times in the future come last.
        .ThenByDescending(backup => backup.Time);

    private sealed record ListedBackup(string Path, DateTimeOffset Time, long Index);
}
