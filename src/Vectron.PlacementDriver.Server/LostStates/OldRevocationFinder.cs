using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>
/// On every node: proposes the revocations that the state lacks, but a backup has. The volumes may have been reset to
/// older ones, so a node reads its cluster's newest backup after its start, and during a freeze. An empty cluster also
/// reads the newest backup of each other cluster with its number.
/// </summary>
internal sealed partial class OldRevocationFinder(
    IReplicationHost replication, PlacementDriverOptions options, TimeProvider time,
    ILogger<OldRevocationFinder> logger) : IScheduledTask
{
    private static readonly TimeSpan ScanInterval = TimeSpan.FromSeconds(30);

    private readonly Lock sync = new();
    private readonly BackupFolderScan scan =
        new(options.BackupDirectory, time, (path, problem) => Log.Unreadable(logger, path, problem));

    // What the last scan has found, and the state may lack. It is still proposed if the cluster has filled meanwhile.
    private ImmutableQueue<AdoptRevocations> findings = [];
    private volatile bool wasSlow;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        // While a node replays its log, it passes through the states of its cluster's first day.
        if (!replication.Status.IsUpToDate())
        {
            return null;
        }

        var state = replication.Current;
        _ = ScanIfDueAsync(state);
        return PlanAdoption(state);
    }

    /// <summary>Reads the folder if the state may lack revocations, unless a scan is running or recent.</summary>
    public Task ScanIfDueAsync(PlacementSnapshot state)
    {
        if (state.Identity is not { } cluster)
        {
            return Task.CompletedTask;
        }

        var isEmpty = LostState.IsPossible(state);
        var maxAge = isEmpty || state.Freeze is not null ? ScanInterval : TimeSpan.MaxValue;
        return scan.RunAsync(maxAge, directory => Scan(directory, cluster, includesOtherClusters: isEmpty));
    }

    /// <summary>
    /// Whether a change waits for the scan. A cluster in use waits only once for a folder that hangs.
    /// </summary>
    public bool IsWorthWaiting(PlacementSnapshot state) => !wasSlow || LostState.IsPossible(state);

    /// <summary>Warns that a change could not wait for the scan.</summary>
    public void ReportSlowScan()
    {
        wasSlow = true;
        scan.ReportSlowScan();
    }

    /// <summary>Returns the next command that would change the state's revocations; null if there is none.</summary>
    public AdoptRevocations? PlanAdoption(PlacementSnapshot state)
    {
        lock (sync)
        {
            for (; !findings.IsEmpty; findings = findings.Dequeue())
            {
                if (findings.Peek().Revocations.Any(entry => RevocationList.IsNews(state.Revocations, entry)))
                {
                    return findings.Peek();
                }
            }

            return null;
        }
    }

    private void Scan(string directory, ClusterIdentity cluster, bool includesOtherClusters)
    {
        var commands = BackupOutline.ReadAllTotals(directory)
            .Select(ReadAgainIfUnreadable)
            .Where(backup => backup.ClusterNumber == cluster.Number)
            .Where(backup => includesOtherClusters || backup.ClusterUid == cluster.Uid)
            .GroupBy(backup => backup.ClusterUid)
            .SelectMany(SortNewestFirst)
            .SelectMany(ReadNewestUsable)
            .ToList();
        lock (sync)
        {
            findings = [.. commands];
            wasSlow = false;
        }
    }

    // In format 12, many revoked names make the totals too long for a quick look.
    private BackupOutline ReadAgainIfUnreadable(BackupOutline totals)
    {
        var backup = totals.Problem is null ? totals : BackupOutline.ReadRevocations(totals.Path);
        if (backup.Problem is { } problem)
        {
            scan.Warn(backup.Path, problem);
        }

        return backup;
    }

    // A cluster that has gone back to an old disk has two newest backups: the last one, and the most advanced one.
    private static IEnumerable<BackupOutline[]> SortNewestFirst(IEnumerable<BackupOutline> backups)
    {
        BackupOutline[] byTime = [.. backups.OrderByDescending(backup => (backup.ClockUnixMs, backup.AppliedIndex))];
        BackupOutline[] byIndex = [.. byTime.OrderByDescending(backup => backup.AppliedIndex)];
        return byTime[0] == byIndex[0] ? [byTime] : [byTime, byIndex];
    }

    private AdoptRevocations[] ReadNewestUsable(BackupOutline[] newestFirst)
    {
        foreach (var backup in newestFirst.Select(totals => BackupOutline.ReadRevocations(totals.Path)))
        {
            var file = VisibleText.Of(Path.GetFileName(backup.Path));
            var commands = backup.Revocations.Chunk(AdoptRevocations.MaxCount)
                .Select(entries => new AdoptRevocations(file, [.. entries]))
                .ToArray();
            var errors = commands.Select(command => command.Validate()).Prepend(backup.Problem);
            if (errors.OfType<string>().FirstOrDefault() is not { } problem)
            {
                return commands;
            }

            scan.Warn(backup.Path, problem);
        }

        return [];
    }

    private static partial class Log
    {
        [LoggerMessage(
            3265, LogLevel.Warning,
            "This node cannot read the revoked names in {Path}: {Problem}. "
            + "Check 'vectron-pd access revocations'")]
        public static partial void Unreadable(ILogger logger, string path, string problem);
    }
}
