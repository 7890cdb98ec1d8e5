using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Saves a backup every <c>-backup-interval</c>. This runs on every node that has a <c>-backup-dir</c>, not just the
/// leader, so that backups survive the loss of any machine. A failed backup never stops the node. If the placement
/// changes between two scheduled backups, the node also saves an extra backup. Otherwise a restored state would lack
/// the new shards, and workers would have to delete them.
/// </summary>
internal sealed partial class BackupSchedule : BackgroundService
{
    // A backup is reported as hanging after MinHangTimeout plus the time that writing its shards takes at this rate.
    private const int ShardsPerSecond = 5_000;

    // The Linux error numbers ENOSPC and EDQUOT.
    private const int NoSpaceLeft = 28;
    private const int QuotaExceeded = 122;

    private static readonly TimeSpan MinHangTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly PlacementDriverOptions options;
    private readonly IReplicationHost replication;
    private readonly TimeProvider time;
    private readonly OperatorNotices notices;
    private readonly ILogger<BackupSchedule> logger;
    private readonly CallGate gate;
    private readonly ExtraBackupTrigger extraTrigger;

    // Null if the node has no -backup-dir.
    private readonly BackupFolder? folder;

    // The time of the newest scheduled backup; null until one has been saved, or found in the folder.
    private DateTimeOffset? newestBackupTime;
    private (long Timestamp, bool WasExtra)? lastFailure;

    // The backup age is measured from this time: the time of the newest backup or, if there is no backup, the last time
    // that the cluster was seen empty. The metric reads it on another thread.
    private long ageOriginUnixMs;

    public BackupSchedule(
        PlacementDriverOptions options,
        IReplicationHost replication,
        TimeProvider time,
        OperatorNotices notices,
        IMeterFactory meters,
        ILogger<BackupSchedule> logger,
        CallGate gate,
        Func<string, Stream>? createFile = null)
    {
        this.options = options;
        this.replication = replication;
        this.time = time;
        this.notices = notices;
        this.logger = logger;
        this.gate = gate;
        folder = options.BackupDirectory is { } path ? new BackupFolder(path, options.NodeId, createFile) : null;
        extraTrigger = new ExtraBackupTrigger(options.BackupInterval, time);
        SetAgeOrigin(time.GetUtcNow());
        var meter = meters.Create(ServerMetrics.MeterName + ".Backups");
        _ = meter.CreateObservableGauge(
            "vectron_pd_backup_age_seconds",
            () => NewestBackupAge.TotalSeconds,
            description: "Age of this node's newest scheduled backup. If there is no backup, the time since the node started or the cluster was last empty.");
        _ = meter.CreateObservableGauge(
            "vectron_pd_backup_interval_seconds",
            () => folder is null ? 0 : options.BackupInterval.TotalSeconds,
            description: "Time between two scheduled backups; 0 if this node takes no scheduled backups.");
    }

    /// <summary>The age of the newest scheduled backup, for the metric.</summary>
    public TimeSpan NewestBackupAge
    {
        get
        {
            var ageMs = time.GetUtcNow().ToUnixTimeMilliseconds() - Volatile.Read(ref ageOriginUnixMs);
            return TimeSpan.FromMilliseconds(Math.Max(0, ageMs));
        }
    }

    private bool IsClusterInitialized => replication.Current.Identity is not null;

    /// <summary>Saves a backup if one is due, and then deletes old ones.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (folder is null || !IsClusterInitialized)
        {
            return;
        }

        // Do not back up an empty cluster. It may be waiting for a restore, and its empty backup would become the
        // newest file in the folder. Rerankers do not count, because they register by themselves.
        if (RestoreRule.IsUnused(replication.Current))
        {
            SetAgeOrigin(time.GetUtcNow());
            return;
        }

        var isScheduled = IsScheduledBackupDue();
        var isExtra = !isScheduled && PollExtraTrigger(replication.Current);
        var isDue = isScheduled || isExtra;
        if (!isDue || HasFailedRecently(isExtra))
        {
            return;
        }

        try
        {
            var state = await replication.ReadAsync(deadline: DateTime.MaxValue, cancellationToken);
            var timeout = MinHangTimeout + TimeSpan.FromSeconds(state.Shards.Count / ShardsPerSecond);
            await RunAndReportHangAsync(() => SaveIfStillDue(folder, state, isExtra), timeout, cancellationToken);
        }
        catch (ReplicationException)
        {
            // There is no leader, which is reported elsewhere. Skip the backup, because this node's own state might be
            // stale.
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The node is stopping, which is no failure of the backup.
            throw;
        }
#pragma warning disable CA1031 // A failed backup must never stop the node.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            lastFailure = (time.GetTimestamp(), isExtra);
            ReportFailure(failure, isExtra);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        while (folder is not null && await timer.WaitForNextTickAsync(stoppingToken))
        {
            await RunOnceAsync(stoppingToken);
        }
    }

    private bool IsScheduledBackupDue()
    {
        if (newestBackupTime is not { } newest)
        {
            return true;
        }

        var age = time.GetUtcNow() - newest;
        var wasClockSetBack = age < TimeSpan.Zero;
        return age >= options.BackupInterval || wasClockSetBack;
    }

    // Lets the trigger note the changes in a state, and returns whether an extra backup is due.
    private bool PollExtraTrigger(PlacementSnapshot state)
    {
        extraTrigger.NoteChanges(state);
        return extraTrigger.IsDue();
    }

    private bool HasFailedRecently(bool isExtra)
    {
        if (lastFailure is not { } failure)
        {
            return false;
        }

        // Only a failure of the same kind counts, so that a failed extra backup does not delay a scheduled one.
        var isSameKind = failure.WasExtra == isExtra;
        return isSameKind && time.GetElapsedTime(failure.Timestamp) < RetryDelay;
    }

    // A call to a lost network mount may never return and cannot be cancelled. It blocks only one thread, because no
    // other backup starts meanwhile.
    private async Task RunAndReportHangAsync(Action useFolder, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(timeout, time);
        var work = Task.Factory.StartNew(useFolder, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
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
                Log.Hangs(logger, options.BackupDirectory!, (long)timeout.TotalSeconds);
                hasLoggedHang = true;
            }

            _ = notices.Add($"a scheduled backup to {options.BackupDirectory} hung within the last hour; check the volume");
        }

        await work;
    }

    private void SaveIfStillDue(BackupFolder backups, PlacementSnapshot state, bool isExtra)
    {
        var now = time.GetUtcNow();
        if (newestBackupTime is null)
        {
            ResumeFromExistingFiles(backups, state, now);
        }

        // Do not back up a frozen state, which is probably outdated. Its backup would replace better backups.
        if (state.Freeze is not null)
        {
            return;
        }

        // A stopping node must not bring back a folder that an operator is deleting.
        var isNodeStopping = gate.IsClosed;
        if (isNodeStopping)
        {
            return;
        }

        // Check again, because ResumeFromExistingFiles may have found a recent backup.
        var isStillDue = isExtra ? PollExtraTrigger(state) : IsScheduledBackupDue();
        if (isStillDue)
        {
            SaveAndDeleteOldBackups(backups, state, now, isExtra);
        }
    }

    private void SaveAndDeleteOldBackups(
        BackupFolder backups, PlacementSnapshot state, DateTimeOffset now, bool isExtra)
    {
        var file = SaveMakingRoom(backups, state, now, isExtra);
        extraTrigger.Reset(state, isSaved: true);
        if (isExtra)
        {
            Log.SavedExtra(logger, file, state.Revision);
        }
        else
        {
            newestBackupTime = now;
            SetAgeOrigin(now);
            Log.Saved(logger, file, state.Revision);
        }

        backups.DeleteOldBackups(state, now, file, options.BackupKeep);
    }

    // The interval is measured from the newest backup file, not from the node's start. Otherwise, frequent restarts
    // would either prevent backups, or create so many that all the older backups would be deleted.
    private void ResumeFromExistingFiles(BackupFolder backups, PlacementSnapshot state, DateTimeOffset now)
    {
        if (backups.FindNewestBackupTime(state, now) is not { } newestFileTime)
        {
            return;
        }

        newestBackupTime = newestFileTime;
        SetAgeOrigin(newestFileTime);

        // If the node stopped shortly after a change, no file has the current placement, and an extra backup is needed.
        extraTrigger.Reset(state, isSaved: backups.HasPlacementOf(state, now));
    }

    // On a full volume, a scheduled backup deletes old files and tries again, until no more files may be deleted.
    private string SaveMakingRoom(BackupFolder backups, PlacementSnapshot state, DateTimeOffset now, bool isExtra)
    {
        while (true)
        {
            var startTimestamp = time.GetTimestamp();
            try
            {
                return backups.Save(state, now, isExtra);
            }
            catch (IOException failure) when (!isExtra && IsVolumeFull(failure))
            {
                var deletedCount = backups.MakeRoom(state, now, options.BackupKeep);
                if (deletedCount == 0)
                {
                    throw;
                }

                Log.MadeRoom(logger, options.BackupDirectory!, deletedCount);
            }
            finally
            {
                // The longer this attempt took, the longer the next extra backup waits, even if the attempt failed.
                extraTrigger.PauseAfter(time.GetElapsedTime(startTimestamp));
            }
        }
    }

    private void ReportFailure(Exception failure, bool isExtra)
    {
        var advice = IsVolumeFull(failure) ? ". Enlarge the volume, or lower -backup-keep" : "";
        if (isExtra)
        {
            Log.ExtraFailed(logger, options.BackupDirectory!, failure.Message + advice);
        }
        else
        {
            Log.Failed(logger, options.BackupDirectory!, failure.Message + advice);
        }

        var kind = isExtra ? "an extra" : "a scheduled";
        _ = notices.Add($"{kind} backup to {options.BackupDirectory} failed "
            + "within the last hour; see the node's log for the reason");
    }

    private static bool IsVolumeFull(Exception failure) =>
        failure is IOException { HResult: NoSpaceLeft or QuotaExceeded };

    private void SetAgeOrigin(DateTimeOffset origin) => Volatile.Write(ref ageOriginUnixMs, origin.ToUnixTimeMilliseconds());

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
