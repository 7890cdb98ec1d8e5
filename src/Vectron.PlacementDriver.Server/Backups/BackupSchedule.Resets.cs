using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Backups;

/// <content>Tells the operator about <see cref="NewerBackups"/>.</content>
internal sealed partial class BackupSchedule
{
    private bool hasReviewedFolder;
    private string? resetNotice;
    private long? failedReviewTimestamp;

    // The first review must come before the cluster has caught up with a newer backup. Retention does the later ones.
    private async Task ReviewFolderIfDueAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        var mayHaveNews = resetNotice is not null || backups.NewerBackups.ListUnskipped(replication.Current).Any();
        if (hasReviewedFolder && !mayHaveNews)
        {
            return;
        }

        if (failedReviewTimestamp is { } failure && time.GetElapsedTime(failure) < RetryDelay)
        {
            return;
        }

        await TrySaveAsync(BackupKind.Scheduled, ReviewWithoutSaving, cancellationToken);

        bool ReviewWithoutSaving(PlacementSnapshot state)
        {
            // A failed review must not count as a failed backup, which would delay the next one.
            var hasSucceeded = reviewGuard.Run(() => ReviewFolder(backups, state));
            failedReviewTimestamp = hasSucceeded ? null : time.GetTimestamp();
            return false;
        }
    }

    private void ReviewFolder(BackupFolder backups, PlacementSnapshot state)
    {
        if (!hasReviewedFolder)
        {
            folderMonitor.Start(options.BackupDirectory!);

            // The names begin with the time.
            folderMonitor.NoteEarlierBackup(backups.Review(state).Max(StringComparer.Ordinal));
            hasReviewedFolder = true;
        }

        backups.NewerBackups.ForgetMissing();
        var notice = backups.NewerBackups.ListUnskipped(state).Select(DescribeReset).FirstOrDefault();
        if (resetNotice is not null && resetNotice != notice)
        {
            notices.Remove(resetNotice);
        }

        resetNotice = notice;
        if (notice is not null && notices.Add(notice))
        {
            LogReset(logger, notice);
        }
    }

    private static string DescribeReset(string file) =>
        $"the backup {file} is newer than the nodes' data, so the nodes were probably reset to an older copy. "
        + "Create no collection, because the workers' disks may hold the next shard ids. "
        + "Restore that backup, or skip the ids: see docs/recovery.md#the-nodes-were-reset-to-older-data";

    [LoggerMessage(3512, LogLevel.Error, "Changes may be lost: {Problem}")]
    private static partial void LogReset(ILogger logger, string problem);
}
