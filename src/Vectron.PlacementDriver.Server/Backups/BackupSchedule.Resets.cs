using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <content>Tells the cluster and the operator about <see cref="NewerBackups"/>.</content>
internal sealed partial class BackupSchedule
{
    private readonly Lock firstReviewSync = new();
    private Task firstReview = Task.CompletedTask;
    private volatile bool hasReviewedFolder;
    private string? resetNotice;
    private long? failedReviewTimestamp;

    /// <summary>Whether the first review is still to come. False if the folder has proved unreadable.</summary>
    public bool IsReviewPending => folder is not null && !hasReviewedFolder && failedReviewTimestamp is null;

    /// <summary>
    /// Looks for newer backups, and records their ids in the cluster, unless that has happened since the node started.
    /// Callers share one attempt. Any thread may call this.
    /// </summary>
    public Task ReviewOnceAsync()
    {
        lock (firstReviewSync)
        {
            if (folder is not null && IsClusterInitialized && !hasReviewedFolder && firstReview.IsCompleted)
            {
                firstReview = Task.Run(() => RunInTurnAsync(
                    () => ReviewFolderIfDueAsync(folder, CancellationToken.None), CancellationToken.None));
            }

            return firstReview;
        }
    }

    private async Task RunInTurnAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        await folderTurn.WaitAsync(cancellationToken);
        try
        {
            await work();
        }
        finally
        {
            folderTurn.Release();
        }
    }

    // The first review must come before the cluster has caught up with a newer backup. Retention does the later ones.
    private async Task ReviewFolderIfDueAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        var isReviewed = hasReviewedFolder;
        var mayHaveNews = resetNotice is not null || backups.NewerBackups.ListUnhandled(replication.Current).Any();
        var hasFailedRecently = failedReviewTimestamp is { } failure && time.GetElapsedTime(failure) < RetryDelay;
        if ((!isReviewed || mayHaveNews) && !hasFailedRecently)
        {
            await TrySaveAsync(BackupKind.Scheduled, ReviewWithoutSaving, cancellationToken);
        }

        // A creation stops waiting once the folder counts as reviewed, so the ids are recorded first.
        if (await TryRecordIdsAsync(backups.NewerBackups, cancellationToken))
        {
            hasReviewedFolder = isReviewed;
        }

        bool ReviewWithoutSaving(PlacementSnapshot state)
        {
            // A failed review must not count as a failed backup, which would delay the next one.
            var hasSucceeded = reviewGuard.Run(() => ReviewFolder(backups, state));
            failedReviewTimestamp = hasSucceeded ? null : time.GetTimestamp();
            isReviewed |= hasSucceeded;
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
        }

        backups.NewerBackups.ForgetMissing();
        var notice = backups.NewerBackups.ListUnhandled(state)
            .Select(DescribeReset)
            .FirstOrDefault();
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

    private async Task<bool> TryRecordIdsAsync(NewerBackups newerBackups, CancellationToken cancellationToken)
    {
        if (newerBackups.All.Count == 0)
        {
            return true;
        }

        var nextWorkerId = newerBackups.All.Max(backup => backup.NextWorkerId);
        var nextShardId = newerBackups.All.Max(backup => backup.NextShardId);
        try
        {
            if (LostState.PlanNewerBackupRecord(replication.Current, options.NodeId, nextWorkerId, nextShardId)
                is { } record)
            {
                await replication.ProposeAsync(record, key: null, DateTime.MaxValue, cancellationToken);
            }

            return true;
        }
        catch (ReplicationException)
        {
            // There is no leader, so nobody can create a collection either. The next run tries again.
            return false;
        }
    }

    private static string DescribeReset(string file) =>
        $"the backup {file} is newer than the nodes' data, so the nodes were probably reset to an older copy. "
        + "Restore that backup, or give up the newer changes: "
        + "see docs/reference/disasters.md#the-nodes-were-reset-to-older-data";

    [LoggerMessage(3512, LogLevel.Error, "Changes may be lost: {Problem}")]
    private static partial void LogReset(ILogger logger, string problem);
}
