namespace Vectron.PlacementDriver.Server.Backups;

/// <content>Tells the operator about backups that hang or fail, and has the schedule's log messages.</content>
internal sealed partial class BackupSchedule
{
    // The Linux error numbers ENOSPC and EDQUOT.
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    private const int ShardsWrittenPerSecond = 5_000;

    private static readonly TimeSpan MinHangTime = TimeSpan.FromSeconds(30);

    private string HangNotice =>
        $"a scheduled backup to {options.BackupDirectory} hung within the last hour; check the volume";

    // A backup that runs for this long is reported as hanging. It is not aborted.
    private static TimeSpan GetHangTime(int shardCount) =>
        MinHangTime + TimeSpan.FromSeconds(shardCount / ShardsWrittenPerSecond);

    // A call to a lost network mount may never return and cannot be cancelled. It blocks only one thread, because no
    // other backup starts meanwhile.
    private async Task<bool> RunAndReportHangAsync(
        Func<bool> folderWork, TimeSpan hangTime, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(hangTime, time);
        var work = Task.Factory.StartNew(
            folderWork, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var hasLoggedHang = false;
        while (true)
        {
            var nextTick = timer.WaitForNextTickAsync(cancellationToken).AsTask();
            var firstCompleted = await Task.WhenAny(work, nextTick);
            if (firstCompleted == work)
            {
                break;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (!hasLoggedHang)
            {
                Log.Hangs(logger, options.BackupDirectory!, (long)hangTime.TotalSeconds);
                hasLoggedHang = true;
            }

            // A notice expires after an hour, so each tick renews it.
            _ = notices.Add(HangNotice);
        }

        return await work;
    }

    private void ReportFailure(Exception failure, BackupKind kind)
    {
        var advice = IsVolumeFull(failure) ? ". Enlarge the volume, or lower -backup-keep" : "";
        if (kind == BackupKind.Extra)
        {
            Log.ExtraFailed(logger, options.BackupDirectory!, failure.Message + advice);
        }
        else
        {
            Log.Failed(logger, options.BackupDirectory!, failure.Message + advice);
        }

        _ = notices.Add(GetFailureNotice(kind));
    }

    private void ReportSuccess()
    {
        notices.Remove(HangNotice);
        notices.Remove(GetFailureNotice(BackupKind.Scheduled));
        notices.Remove(GetFailureNotice(BackupKind.Extra));
    }

    private string GetFailureNotice(BackupKind kind)
    {
        var kindText = kind == BackupKind.Extra ? "an extra" : "a scheduled";
        return $"{kindText} backup to {options.BackupDirectory} failed "
            + "within the last hour; see the node's log for the reason";
    }

    private static bool IsVolumeFull(Exception failure) =>
        failure is IOException { HResult: NoSpaceLeft or QuotaExceeded };

    private static partial class Log
    {
        [LoggerMessage(3500, LogLevel.Information, "Saved and verified the backup {File}, revision {Revision}")]
        public static partial void Saved(ILogger logger, string file, long revision);

        [LoggerMessage(3501, LogLevel.Error, "A scheduled backup to {Directory} failed: {Reason}")]
        public static partial void Failed(ILogger logger, string directory, string reason);

        [LoggerMessage(3504, LogLevel.Error, "A scheduled backup to {Directory} has not finished after {Seconds} s. No other is started until it ends: check the volume")]
        public static partial void Hangs(ILogger logger, string directory, long seconds);

        [LoggerMessage(3505, LogLevel.Warning, "{Directory} is full. Old backups were deleted before the new one was written: {Count}")]
        public static partial void MadeRoom(ILogger logger, string directory, int count);

        [LoggerMessage(3510, LogLevel.Information, "Saved the extra backup {File}, revision {Revision}")]
        public static partial void SavedExtra(ILogger logger, string file, long revision);

        [LoggerMessage(3511, LogLevel.Warning, "An extra backup to {Directory} failed: {Reason}")]
        public static partial void ExtraFailed(ILogger logger, string directory, string reason);
    }
}
