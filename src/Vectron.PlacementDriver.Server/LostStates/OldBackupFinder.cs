using System.Collections.Concurrent;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>Looks for workers in the newest backup of each cluster in this node's <c>-backup-dir</c>.</summary>
/// <remarks>Only a cluster that never had a shard asks, so its own backups never match.</remarks>
internal sealed partial class OldBackupFinder(
    PlacementDriverOptions options, TimeProvider time, ILogger<OldBackupFinder> logger)
{
    private readonly ConcurrentDictionary<string, BackupOutline> backupsByPath = new(StringComparer.Ordinal);
    private readonly BackupFolderScan scan =
        new(options.BackupDirectory, time, (path, problem) => Log.Unreadable(logger, path, problem));

    /// <summary>Reads the directory, unless a scan is running or began within the given time.</summary>
    public Task ScanAsync(TimeSpan maxAge) => scan.RunAsync(maxAge, Scan);

    /// <summary>Returns the command that records a backup of one of these workers; null if there is no news.</summary>
    public Command? PlanRecord(PlacementSnapshot state, IEnumerable<string> raftAddresses)
    {
        foreach (var backup in backupsByPath.Values.OrderByDescending(backup => backup.NextShardId))
        {
            if (raftAddresses.FirstOrDefault(backup.MayHaveVectorsAt) is { } raftAddress)
            {
                return LostState.PlanBackupRecord(
                    state, options.NodeId, raftAddress, backup.NextWorkerId - 1, backup.NextShardId - 1);
            }
        }

        return null;
    }

    /// <summary>Warns that a worker could not wait for the scan.</summary>
    public void ReportSlowScan() => scan.ReportSlowScan();

    /// <summary>Frees what the scans have found.</summary>
    public void Clear()
    {
        if (!backupsByPath.IsEmpty)
        {
            backupsByPath.Clear();
        }
    }

    private void Scan(string directory)
    {
        var backups = BackupOutline.ReadAllTotals(directory);
        foreach (var deletedFile in backupsByPath.Keys.Except(backups.Select(backup => backup.Path)))
        {
            backupsByPath.TryRemove(deletedFile, out _);
        }

        var newestFirst = backups.OrderByDescending(backup => backup.AppliedIndex);
        foreach (var backupsOfCluster in newestFirst.GroupBy(backup => backup.ClusterUid))
        {
            ReadUntilOneIsUsable(backupsOfCluster);
        }
    }

    private void ReadUntilOneIsUsable(IEnumerable<BackupOutline> newestFirst)
    {
        foreach (var totals in newestFirst)
        {
            // A damaged file is read again, because it may have been in the middle of a copy.
            if (backupsByPath.GetValueOrDefault(totals.Path) is not { Problem: null } backup)
            {
                backup = totals.Problem is null ? BackupOutline.ReadWorkers(totals.Path) : totals;
                backupsByPath[backup.Path] = backup;
            }

            if (backup.Problem is null)
            {
                return;
            }

            scan.Warn(backup.Path, backup.Problem);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            3262, LogLevel.Warning,
            "This new cluster cannot check whether {Path} has an earlier cluster's backup of its workers: {Problem}. "
            + "If the workers' disks have been used before, find the old state before you create a collection")]
        public static partial void Unreadable(ILogger logger, string path, string problem);
    }
}
