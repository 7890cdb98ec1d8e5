using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary>Finds signs that an intact backup is not the one that the operator wants.</summary>
internal static class BackupWarnings
{
    // The clocks of different hosts may differ by this much without a warning.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(5);

    /// <summary>Whether the time in a backup's name, or the cluster time in the backup, is in the future.</summary>
    public static bool IsFromTheFuture(BackupSummary backup, TimeProvider time) =>
        GetLatestTime(backup) > (time.GetUtcNow() + ClockTolerance).ToUnixTimeMilliseconds();

    /// <summary>Writes the warnings about a backup to standard error.</summary>
    public static void Show(BackupSummary backup, TimeProvider time)
    {
        if (IsFromTheFuture(backup, time))
        {
            CommandOutput.WriteNote(
                $"warning: {backup.File} has a time in the future, {Display.FormatTime(GetLatestTime(backup))}, so a clock is or was wrong. " +
                "Another backup may be newer: compare their log indexes with 'vectron-pd backup list'");
        }

        if (backup.Collections == 0)
        {
            CommandOutput.WriteNote(
                $"warning: {backup.File} holds no collections. If you expect some, it may be from a cluster that was started by mistake: " +
                "look for another backup with 'vectron-pd backup list'");
        }

        if (DescribeFormatLimits(backup.Version) is { } limits)
        {
            CommandOutput.WriteNote($"warning: {backup.File} has the older format {backup.Version}, which drops {limits}");
        }
    }

    /// <summary>Warns if the node's folder has a newer backup of the same cluster.</summary>
    public static void ShowNewer(BackupSummary backup, IEnumerable<SavedBackup> saved)
    {
        if (saved.FirstOrDefault(each => each.ClusterUid == backup.ClusterUid && each.AppliedIndex > backup.Index)
            is { } newer)
        {
            CommandOutput.WriteNote(
                $"warning: the node has a newer backup of this cluster: {VisibleText.Of(newer.Path)}, taken at "
                + $"{Display.FormatTime(newer.ClockUnixMs)}. An older one lacks the later collections and splits");
        }
    }

    /// <summary>Warns that the backup's pools replace those of the cluster, if either has any.</summary>
    public static void ShowReplacedPools(BackupSummary backup, int membersInCluster)
    {
        if (backup.PoolMembers > 0 || membersInCluster > 0)
        {
            CommandOutput.WriteNote(
                $"warning: the backup's pools, with {Plural.Of(backup.PoolMembers, "member")}, replace those of this "
                + $"cluster, with {Plural.Of(membersInCluster, "member")}. Check 'vectron-pd pools' afterwards");
        }
    }

    /// <summary>Writes the warnings about a backup that is about to be restored.</summary>
    public static void ShowBeforeRestore(BackupSummary backup, TimeProvider time)
    {
        Show(backup, time);
        if (backup.HasLostStateSigns)
        {
            CommandOutput.WriteNote(
                $"warning: {backup.File} is from a cluster that seemed to have taken the place of a lost state, so it "
                + "lacks that state's collections. If you need those, choose a backup of the earlier cluster with "
                + "'vectron-pd backup list DIR'");
        }
    }

    /// <summary>
    /// Explains why a cluster's last backup may be outdated; null if nothing suggests that. Id counters only grow, so a
    /// backup with higher ids than the last one belongs to another history.
    /// </summary>
    /// <param name="backups">The backups of one cluster, in ascending order of log index. Never empty.</param>
    public static string? DescribeReset(IReadOnlyList<BackupSummary> backups)
    {
        var last = backups[^1];
        if (backups.LastOrDefault(backup => backup.HasHigherIdsThan(last)) is not { } other)
        {
            return null;
        }

        return $"{last.File} has the highest log index, but {other.File} has higher worker or shard ids. "
            + "The nodes were probably reset to older data, so choose the file yourself: "
            + "see docs/reference/disasters.md#the-nodes-were-reset-to-older-data";
    }

    // Each format also lacks everything that the next format lacks.
    private static string? DescribeFormatLimits(int version) => version switch
    {
        1 => $"records of unverified copies, {DescribeFormatLimits(2)}",
        2 => $"marks on incomplete copies, delete protection, {DescribeFormatLimits(3)}",
        3 => "records of poor indexes, of complete copies and of what search-only workers have missed, "
            + DescribeFormatLimits(4),
        4 => "scrub records, the kinds of marks and newer settings such as route_grace_ms",
        _ => null,
    };

    private static long GetLatestTime(BackupSummary backup) => Math.Max(backup.GetTakenUnixMs(), backup.ClockUnixMs);
}
