using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Notices that the backup folder has lost its share or its backups. Once a share is unmounted, backups are saved to
/// the disk below it without an error. A changed mount alone is no risk, and neither are files that a job takes away.
/// </summary>
/// <remarks>
/// <see cref="BackupSchedule"/> calls one method at a time. Any thread may read <see cref="Risk"/>. A failure of the
/// check is only logged.
/// </remarks>
/// <param name="time">Spaces the looks at the mounts.</param>
/// <param name="logger">Receives each change.</param>
/// <param name="readMounts">Replaces <see cref="MountTable.ReadText"/>; for tests.</param>
/// <param name="fileExists">Replaces <see cref="File.Exists"/> between two backups; for tests.</param>
internal sealed partial class BackupFolderMonitor(
    TimeProvider time, ILogger<BackupFolderMonitor> logger, Func<string>? readMounts = null,
    Func<string?, bool>? fileExists = null)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly LogThrottle failureThrottle = new(TimeSpan.FromHours(1), time);

    // Both are empty until Start. The second has no symbolic links.
    private string folder = "";
    private string realFolder = "";

    // The mount and the newest backup from when the folder was last sound. It is sound again if either returns.
    private Mount? soundMount;
    private string? soundBackup;

    private Mount? lastJudgedMount;
    private long lastCheckTimestamp;
    private Task<Sighting>? pendingLook;
    private volatile NodeRisk? risk;

    /// <summary>What is wrong with the folder; null for nothing.</summary>
    public NodeRisk? Risk => risk;

    /// <summary>Notes where a folder is. This touches the folder, so it may hang.</summary>
    public void Start(string absolutePath)
    {
        folder = absolutePath;
        RunCheck(() => Judge(Look()));
    }

    /// <summary>Notes the newest backup from before the node's start; null for none.</summary>
    public void NoteEarlierBackup(string? file) => soundBackup ??= file;

    /// <summary>Runs a function that saves a backup and returns its path, and checks where the backup went.</summary>
    public string Observe(Func<string> save)
    {
        Sighting? before = null;
        RunCheck(() => before = Look());
        string file;
        try
        {
            file = save();
        }
        finally
        {
            // A failed save may have made the folder anew, which no later look could tell.
            if (before is not null && Directory.Exists(folder))
            {
                RunCheck(() => Judge(before));
            }
        }

        if (risk is null)
        {
            soundBackup = file;
        }

        return file;
    }

    /// <summary>Checks the mounts between two backups. This never waits for the folder, so it cannot hang.</summary>
    public void CheckIfDue() => RunCheck(() =>
    {
        JudgeFinishedLook();
        if (soundMount is not null && time.GetElapsedTime(lastCheckTimestamp) >= CheckInterval)
        {
            CheckMounts();
        }
    });

    private void CheckMounts()
    {
        var (mount, hasShareGone) = FindMount();
        if (mount is null || mount == lastJudgedMount)
        {
            return;
        }

        var sighting = new Sighting(mount, hasShareGone, soundBackup);
        if (hasShareGone || soundBackup is null)
        {
            Judge(sighting);
            return;
        }

        // A look at a lost network mount may never return. It blocks only one thread, because no other look starts.
        pendingLook ??= Task.Factory.StartNew(
            () => sighting with { IsBackupMissing = !(fileExists ?? File.Exists)(sighting.Backup) },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }

    private void JudgeFinishedLook()
    {
        if (pendingLook is not { IsCompleted: true } look)
        {
            return;
        }

        pendingLook = null;
        var sighting = look.GetAwaiter().GetResult();
        var isOutdated = sighting.Backup != soundBackup || sighting.Mount != FindMount().Mount;
        if (!isOutdated)
        {
            Judge(sighting);
        }
    }

    // The folder is touched before the mounts are read, so that an automounter has mounted it.
    private Sighting Look()
    {
        var isFolderMissing = !Directory.Exists(folder);
        var isBackupMissing = soundBackup is not null && !File.Exists(soundBackup);
        realFolder = Mount.ResolveLinks(folder);
        var (mount, hasShareGone) = FindMount();
        return new Sighting(mount, hasShareGone, soundBackup, isBackupMissing, isFolderMissing);
    }

    private (Mount? Mount, bool HasShareGone) FindMount()
    {
        lastCheckTimestamp = time.GetTimestamp();
        var table = new MountTable((readMounts ?? MountTable.ReadText)());
        var mount = table.Find(realFolder);
        if (mount is null || soundMount is null || mount.ShowsSameFolderAs(soundMount, realFolder))
        {
            return (mount, HasShareGone: false);
        }

        var isBelowOldMountPoint = soundMount.Holds(realFolder) && mount.Point.Length < soundMount.Point.Length;
        return (mount, HasShareGone: isBelowOldMountPoint && !table.Contains(soundMount));
    }

    private void Judge(Sighting sighting)
    {
        var current = Describe(sighting);
        lastJudgedMount = sighting.Mount ?? lastJudgedMount;
        if (current is null)
        {
            soundMount = lastJudgedMount;
        }

        if (Equals(current, risk))
        {
            return;
        }

        risk = current;
        if (current is null)
        {
            LogFolderIsBack(logger, folder);
        }
        else
        {
            LogFolderChanged(logger, current.Problem, current.Advice);
        }
    }

    private NodeRisk? Describe(Sighting sighting)
    {
        if (sighting is { HasShareGone: true, Mount: { } mountBelow })
        {
            return CreateRisk(
                $"is now on the mount {Format(mountBelow)}, because {Format(soundMount!)} is no longer mounted",
                "move any new backups out of that folder, and mount the share again");
        }

        if (!sighting.IsBackupMissing)
        {
            return null;
        }

        if (sighting.Mount is { } mount && AreDifferent(soundMount, mount))
        {
            return CreateRisk(
                $"is now on the mount {Format(mount)}, where its earlier backups are missing",
                "check that it is the right share. It hides the backups below it, so mount it before the node starts");
        }

        // Once the sound mount is back, its absence is no risk any more, even if a job has taken the backups away.
        var isMountBack = AreDifferent(lastJudgedMount, sighting.Mount);
        var knownRisk = isMountBack ? null : risk;
        if (sighting.IsFolderMissing && knownRisk is null)
        {
            return CreateRisk(
                "had disappeared with its backups, and the node has made it anew",
                "find out what removed the folder, and whether its share is mounted");
        }

        // Either the risk is known already, or a job has taken the files away.
        return knownRisk;
    }

    // A mount that is unknown differs from no other.
    private bool AreDifferent(Mount? first, Mount? second) =>
        first is not null && second is not null && !first.ShowsSameFolderAs(second, realFolder);

    private NodeRisk CreateRisk(string problem, string advice) => new()
    {
        Problem = $"the backup folder {SecretText.HidePasswords(folder)} {problem}",
        Advice = $"{advice}. If the change is meant, restart the node",
    };

    private static string Format(Mount mount) => $"{VisibleText.Of(mount.Point)} ({mount.Type})";

    private void RunCheck(Action check)
    {
        try
        {
            check();
        }
#pragma warning disable CA1031 // This check only warns, so it must neither stop the node nor prevent a backup.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            if (failureThrottle.TryReserveLine())
            {
                LogMountsUnknown(logger, failure.Message);
            }
        }
    }

    [LoggerMessage(3513, LogLevel.Warning, "Backups may go to the wrong place: {Problem}; {Advice}")]
    private static partial void LogFolderChanged(ILogger logger, string problem, string advice);

    [LoggerMessage(3514, LogLevel.Information, "The backup folder {Directory} is back in its place")]
    private static partial void LogFolderIsBack(ILogger logger, string directory);

    [LoggerMessage(3515, LogLevel.Warning, "The mount of the backup folder cannot be checked: {Reason}")]
    private static partial void LogMountsUnknown(ILogger logger, string reason);

    // What one look at the folder has found. Backup is the file that it looked for.
    private sealed record Sighting(
        Mount? Mount, bool HasShareGone, string? Backup, bool IsBackupMissing = false, bool IsFolderMissing = false);
}
