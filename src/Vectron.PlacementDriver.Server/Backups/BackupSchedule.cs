using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Saves a backup every <c>-backup-interval</c>. This runs on every node that has a <c>-backup-dir</c>, not just the
/// leader, so that backups survive the loss of any host. A failed backup never stops the node.
/// </summary>
internal sealed partial class BackupSchedule : BackgroundService
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    private readonly PlacementDriverOptions options;
    private readonly IReplicationHost replication;
    private readonly TimeProvider time;
    private readonly OperatorNotices notices;
    private readonly ILogger<BackupSchedule> logger;
    private readonly BackupFolder? folder;
    private DateTimeOffset? newestBackupTime;
    private long? lastFailureTimestamp;

    // The backup age is measured from this time: the time of the newest backup or, if there is no backup, the last time
    // that the cluster was seen empty.
    private long ageOriginUnixMs;

    public BackupSchedule(
        PlacementDriverOptions options, IReplicationHost replication, TimeProvider time, OperatorNotices notices, IMeterFactory meters, ILogger<BackupSchedule> logger)
    {
        (this.options, this.replication, this.time, this.notices, this.logger) = (options, replication, time, notices, logger);
        folder = options.BackupDirectory is { } path ? new BackupFolder(path, options.NodeId) : null;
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

    /// <summary>The age of the newest backup, for the metric.</summary>
    public TimeSpan NewestBackupAge => TimeSpan.FromMilliseconds(Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - Volatile.Read(ref ageOriginUnixMs)));

    /// <summary>Saves a backup if one is due, and then deletes old ones.</summary>
    public async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (folder is null || (lastFailureTimestamp is { } failureTimestamp && time.GetElapsedTime(failureTimestamp) < RetryDelay) || replication.Current.Identity is not { } cluster)
        {
            return;
        }

        // Do not back up an empty cluster. It may be waiting for a restore, and its empty backup would become the
        // newest file in the folder. A cluster counts as empty if a backup could be restored into it.
        if (RestoreRule.FindObstacle(replication.Current) is null)
        {
            SetAgeOrigin(time.GetUtcNow());
            return;
        }

        try
        {
            if (IsBackupDue(folder, cluster))
            {
                var state = await replication.ReadAsync(DateTime.MaxValue, cancellationToken);
                await Task.Run(() => Save(folder, state), cancellationToken).WaitAsync(cancellationToken);
            }
        }
        catch (ReplicationException)
        {
            // There is no leader, which is reported elsewhere. Skip the backup, because this node's own state might be
            // stale.
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            lastFailureTimestamp = time.GetTimestamp();
            Log.Failed(logger, options.BackupDirectory!, failure.Message);
            _ = notices.Add($"a scheduled backup to {options.BackupDirectory} failed within the last hour; see the node's log for the reason");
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

    // The interval is measured from the newest backup file, not from the node's start. Otherwise, frequent restarts
    // would either prevent backups, or create so many that all the older backups would be deleted.
    private bool IsBackupDue(BackupFolder backups, ClusterIdentity cluster)
    {
        newestBackupTime ??= backups.FindNewestBackupTime(cluster);
        if (newestBackupTime is not { } lastBackupTime)
        {
            return true;
        }

        SetAgeOrigin(lastBackupTime);
        var now = time.GetUtcNow();
        return now - lastBackupTime >= options.BackupInterval || now < lastBackupTime;
    }

    private void Save(BackupFolder backups, PlacementSnapshot state)
    {
        var now = time.GetUtcNow();
        var file = backups.Save(state, now);
        newestBackupTime = now;
        SetAgeOrigin(now);
        Log.Saved(logger, file, state.Revision);
        backups.DeleteOldBackups(state, file, options.BackupKeep);
    }

    private void SetAgeOrigin(DateTimeOffset origin) => Volatile.Write(ref ageOriginUnixMs, origin.ToUnixTimeMilliseconds());

    private static partial class Log
    {
        [LoggerMessage(3500, LogLevel.Information, "Saved and verified the backup {File}, revision {Revision}")]
        public static partial void Saved(ILogger logger, string file, long revision);

        [LoggerMessage(3501, LogLevel.Error, "A scheduled backup to {Directory} failed: {Reason}")]
        public static partial void Failed(ILogger logger, string directory, string reason);
    }
}
