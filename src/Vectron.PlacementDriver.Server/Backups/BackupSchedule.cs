using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Saves a backup every <c>-backup-interval</c>. This runs on every node that has a <c>-backup-dir</c>, not just the
/// leader, so that backups survive the loss of any machine. A failed backup never stops the node. If the placement
/// changes between two scheduled backups, the node also saves an extra backup. Otherwise a restored state would lack
/// the new shards, and workers would have to delete them.
/// </summary>
/// <remarks>BackupSchedule.Reporting.cs has the methods that report hangs and failures.</remarks>
internal sealed partial class BackupSchedule : BackgroundService
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly PlacementDriverOptions options;
    private readonly IReplicationHost replication;
    private readonly TimeProvider time;
    private readonly OperatorNotices notices;
    private readonly ILogger<BackupSchedule> logger;
    private readonly CallGate gate;
    private readonly BackupFolderMonitor folderMonitor;
    private readonly BackupAge reportedAge;
    private readonly ExtraBackupTrigger extraTrigger;
    private readonly FailureGuard reviewGuard;

    // The schedule and ReviewOnceAsync take turns at the folder.
    private readonly SemaphoreSlim folderTurn = new(1);

    // Null if the node has no -backup-dir.
    private readonly BackupFolder? folder;

    // The time of the newest scheduled backup; null until one has been saved, or found in the folder.
    private DateTimeOffset? newestScheduledTime;
    private (long Timestamp, BackupKind Kind)? lastFailure;

    public BackupSchedule(
        PlacementDriverOptions options,
        IReplicationHost replication,
        TimeProvider time,
        OperatorNotices notices,
        IMeterFactory meters,
        ILogger<BackupSchedule> logger,
        CallGate gate,
        BackupFolderMonitor folderMonitor,
        Func<string, Stream>? createFile = null)
    {
        // Messages name the absolute path, because a relative one may not be where the operator thinks.
        var path = options.BackupDirectory is { } givenPath ? Path.GetFullPath(givenPath) : null;
        this.options = options with { BackupDirectory = path };
        this.replication = replication;
        this.time = time;
        this.notices = notices;
        this.logger = logger;
        this.gate = gate;
        this.folderMonitor = folderMonitor;
        folder = path is null ? null : new BackupFolder(path, options.NodeId, createFile);
        extraTrigger = new ExtraBackupTrigger(options.BackupInterval, time);
        reportedAge = new BackupAge(time);
        reviewGuard = new FailureGuard("Looking for backups that are newer than the state", time, logger);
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
    public TimeSpan NewestBackupAge => reportedAge.Value;

    private bool IsClusterInitialized => replication.Current.Identity is not null;

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        while (folder is not null && await timer.WaitForNextTickAsync(stoppingToken))
        {
            await RunOnceAsync(stoppingToken);
        }
    }

    /// <summary>Saves a backup if one is due, and then deletes old ones.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (folder is null || !IsClusterInitialized)
        {
            return;
        }

        await RunInTurnAsync(() => TickAsync(folder, cancellationToken), cancellationToken);
    }

    private async Task TickAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        folderMonitor.CheckIfDue();
        await ReviewFolderIfDueAsync(backups, cancellationToken);
        await SaveForReshapesAsync(backups, cancellationToken);
        await SaveRevocationsOfFreezeAsync(backups, cancellationToken);
        await SaveIfDueAsync(backups, cancellationToken);
    }

    private async Task SaveIfDueAsync(BackupFolder backups, CancellationToken cancellationToken)
    {
        // Do not back up an empty cluster. It may be waiting for a restore, and its empty backup would become the
        // newest file in the folder. No backup is missing either, so the reported age stays at zero.
        if (RestoreRule.IsUnused(replication.Current))
        {
            reportedAge.CountFrom(time.GetUtcNow());
            return;
        }

        if (IsScheduledBackupDue())
        {
            await TrySaveAsync(
                BackupKind.Scheduled, state => SaveScheduledIfStillDue(backups, state), cancellationToken);
            return;
        }

        extraTrigger.NoteChanges(replication.Current);
        if (extraTrigger.IsDue())
        {
            await TrySaveAsync(BackupKind.Extra, state => SaveExtraIfStillDue(backups, state), cancellationToken);
        }
    }

    private bool IsScheduledBackupDue()
    {
        if (newestScheduledTime is not { } newest)
        {
            return true;
        }

        var age = time.GetUtcNow() - newest;
        var wasClockSetBack = age < TimeSpan.Zero;
        return age >= options.BackupInterval || wasClockSetBack;
    }

    // Reads an up-to-date state and passes it to the save function, which runs on a thread of its own. The
    // function returns whether it has saved a backup.
    private async Task TrySaveAsync(
        BackupKind kind, Func<PlacementSnapshot, bool> save, CancellationToken cancellationToken)
    {
        if (HasFailedRecently(kind))
        {
            return;
        }

        try
        {
            var state = await replication.ReadAsync(deadline: DateTime.MaxValue, cancellationToken);
            var hangTime = GetHangTime(state.Shards.Count);
            if (await RunAndReportHangAsync(() => save(state), hangTime, cancellationToken))
            {
                ReportSuccess();
            }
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
            lastFailure = (time.GetTimestamp(), kind);
            ReportFailure(failure, kind);
        }
    }

    private bool HasFailedRecently(BackupKind kind)
    {
        if (lastFailure is not { } failure)
        {
            return false;
        }

        // Only a failure of the same kind counts, so that a failed extra backup does not delay a scheduled one.
        var isSameKind = failure.Kind == kind;
        return isSameKind && time.GetElapsedTime(failure.Timestamp) < RetryDelay;
    }

    private bool SaveScheduledIfStillDue(BackupFolder backups, PlacementSnapshot state)
    {
        // A node that has just started knows of no backup, so one seems due. But the folder may hold a recent one.
        var now = time.GetUtcNow();
        if (newestScheduledTime is null)
        {
            LoadNewestBackupTime(backups, state, now);
        }

        if (!MaySave(state) || !IsScheduledBackupDue())
        {
            return false;
        }

        var file = SaveMakingRoom(backups, state, now, BackupKind.Scheduled);
        extraTrigger.Reset(state, isSaved: true);
        newestScheduledTime = now;
        reportedAge.CountFrom(now);
        Log.Saved(logger, file, state.Revision);
        BackupRetention.DeleteReplacedBackups(backups.ListForRetention(state, now), file, options.BackupKeep);
        return true;
    }

    private bool SaveExtraIfStillDue(BackupFolder backups, PlacementSnapshot state)
    {
        if (!MaySave(state))
        {
            return false;
        }

        // This state may be newer than the one that made the backup due.
        extraTrigger.NoteChanges(state);
        if (!extraTrigger.IsDue())
        {
            return false;
        }

        SaveExtra(backups, state);
        return true;
    }

    private void SaveExtra(BackupFolder backups, PlacementSnapshot state)
    {
        var now = time.GetUtcNow();
        var file = SaveMakingRoom(backups, state, now, BackupKind.Extra);
        extraTrigger.Reset(state, isSaved: true);
        Log.SavedExtra(logger, file, state.Revision);
        BackupRetention.DeleteReplacedBackups(backups.ListForRetention(state, now), file, options.BackupKeep);
    }

    // The interval is measured from the newest backup file, not from the node's start. Otherwise, frequent restarts
    // would either prevent backups, or create so many that all the older backups would be deleted.
    private void LoadNewestBackupTime(BackupFolder backups, PlacementSnapshot state, DateTimeOffset now)
    {
        if (backups.FindNewestScheduledTime(state, now) is not { } newestFileTime)
        {
            return;
        }

        newestScheduledTime = newestFileTime;
        reportedAge.CountFrom(newestFileTime);

        // If the node stopped shortly after a change, no file has the current placement, and an extra backup is needed.
        extraTrigger.Reset(state, isSaved: backups.HasBackupWithPlacementOf(state, now));
    }

    private bool MaySave(PlacementSnapshot state)
    {
        // A frozen state is probably outdated. Its backup would replace better backups.
        if (state.Freeze is not null)
        {
            return false;
        }

        // A stopping node must not bring back a folder that an operator is deleting.
        var isNodeStopping = gate.IsClosed;
        return !isNodeStopping;
    }

    // On a full volume, a scheduled backup deletes old files and tries again, until no more files may be deleted.
    private string SaveMakingRoom(BackupFolder backups, PlacementSnapshot state, DateTimeOffset now, BackupKind kind)
    {
        while (true)
        {
            var startTimestamp = time.GetTimestamp();
            try
            {
                return folderMonitor.Observe(() => backups.Save(state, now, kind));
            }
            catch (IOException failure) when (kind == BackupKind.Scheduled && IsVolumeFull(failure))
            {
                var oldFiles = backups.ListForRetention(state, now);
                var freeBytes = backups.FreeBytesAtFailedSave;
                var deletedCount = BackupRetention.MakeRoom(oldFiles, state, freeBytes, options.BackupKeep);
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
}
