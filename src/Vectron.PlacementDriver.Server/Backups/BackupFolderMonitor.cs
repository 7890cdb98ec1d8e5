using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Notices that backups no longer go where they went at the node's start. Once a share is unmounted, they are saved
/// to the disk below it without an error.
/// </summary>
/// <remarks><see cref="BackupSchedule"/> calls one method at a time. Any thread may read <see cref="Risk"/>.</remarks>
/// <param name="time">Spaces the looks at the mounts.</param>
/// <param name="logger">Receives each change.</param>
/// <param name="readMounts">Replaces <see cref="Mount.ReadTable"/>; for tests.</param>
internal sealed partial class BackupFolderMonitor(
    TimeProvider time, ILogger<BackupFolderMonitor> logger, Func<string[]>? readMounts = null)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    // Both are empty until Start. The second has no symbolic links.
    private string folder = "";
    private string realFolder = "";

    private Mount? firstMount;
    private long lastCheckTimestamp;
    private bool hasExisted;
    private bool wasMadeAnew;

    // The newest backup in the original folder. If it is seen again, that folder is back.
    private string? lastOriginalBackup;
    private volatile NodeRisk? risk;

    /// <summary>What is wrong with the folder; null for nothing.</summary>
    public NodeRisk? Risk => risk;

    /// <summary>Notes where a folder is. This touches the folder, so it may hang.</summary>
    public void Start(string absolutePath)
    {
        folder = absolutePath;
        hasExisted = Directory.Exists(folder);
        realFolder = Mount.ResolveLinks(folder);
        firstMount = FindMount();
    }

    /// <summary>Runs a function that saves a backup and returns its path, and checks where the backup went.</summary>
    public string Observe(Func<string> save)
    {
        var hasVanished = hasExisted && !Directory.Exists(folder);
        var file = save();
        hasExisted = true;
        realFolder = Mount.ResolveLinks(folder);
        var mount = FindMount();
        firstMount ??= mount;
        if (!HasMoved(mount))
        {
            wasMadeAnew = hasVanished || (wasMadeAnew && !File.Exists(lastOriginalBackup));
            lastOriginalBackup = wasMadeAnew ? lastOriginalBackup : file;
        }

        Update(mount);
        return file;
    }

    /// <summary>Checks the mounts between two backups. This does not touch the folder, so it cannot hang.</summary>
    public void CheckIfDue()
    {
        if (firstMount is not null && time.GetElapsedTime(lastCheckTimestamp) >= CheckInterval)
        {
            Update(FindMount());
        }
    }

    private Mount? FindMount()
    {
        lastCheckTimestamp = time.GetTimestamp();
        try
        {
            return Mount.Find(realFolder, (readMounts ?? Mount.ReadTable)());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // This check must not keep a backup from being saved.
            LogMountsUnknown(logger, failure.Message);
            return null;
        }
    }

    private bool HasMoved(Mount? mount) => mount is not null && mount != firstMount;

    private void Update(Mount? mount)
    {
        var current = Describe(mount);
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

    private NodeRisk? Describe(Mount? mount)
    {
        const string IfMeant = "If the change is meant, restart the node";
        var subject = $"the backup folder {SecretText.HidePasswords(folder)}";
        if (HasMoved(mount))
        {
            var wasMountedLate = mount!.Point.Length > firstMount!.Point.Length;
            var advice = wasMountedLate
                ? "the new mount hides any backups that were saved before it, so mount it before the node starts"
                : "move any new backups out of that folder, and mount the share again";
            return new NodeRisk
            {
                Problem = $"{subject} is now on the mount {mount.Point} ({mount.Type}), "
                    + $"but was on {firstMount.Point} ({firstMount.Type}) at the node's start",
                Advice = $"{advice}. {IfMeant}",
            };
        }

        if (!wasMadeAnew)
        {
            return null;
        }

        return new NodeRisk
        {
            Problem = $"{subject} had disappeared with its backups, and the node has made it anew",
            Advice = $"find out what removed the folder, and whether its share is mounted. {IfMeant}",
        };
    }

    [LoggerMessage(3513, LogLevel.Warning, "Backups may go to the wrong place: {Problem}; {Advice}")]
    private static partial void LogFolderChanged(ILogger logger, string problem, string advice);

    [LoggerMessage(3514, LogLevel.Information, "The backup folder {Directory} is back in its place")]
    private static partial void LogFolderIsBack(ILogger logger, string directory);

    [LoggerMessage(3515, LogLevel.Warning, "The mount of the backup folder cannot be checked: {Reason}")]
    private static partial void LogMountsUnknown(ILogger logger, string reason);
}
