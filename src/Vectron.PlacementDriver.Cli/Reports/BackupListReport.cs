using System.Collections.Immutable;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The output of <c>backup list</c>.</summary>
/// <param name="Backups">The intact backups, by cluster and then by log index.</param>
/// <param name="UnusableFiles">The files that are named like a backup, but are damaged or cannot be read.</param>
internal sealed record BackupListReport(
    ImmutableArray<BackupListReport.BackupRow> Backups, ImmutableArray<BackupListReport.UnusableFile> UnusableFiles) : Report
{
    /// <summary>Creates the report.</summary>
    public static BackupListReport Of(IEnumerable<BackupSummary> backups, IEnumerable<UnusableFile> unusableFiles, TimeProvider time)
    {
        // The time only breaks ties between backups with the same log index. A time in the future is wrong, so such a
        // backup counts as the older one.
        var oldestFirst = backups
            .Select(backup => CreateRow(backup, time))
            .OrderBy(row => row.Backup.ClusterNumber)
            .ThenBy(row => row.Backup.ClusterUid, StringComparer.Ordinal)
            .ThenBy(row => row.Backup.Index)
            .ThenByDescending(row => row.FromTheFuture)
            .ThenBy(row => row.TakenUnixMs);

        var rows = new List<BackupRow>();
        foreach (var clusterRows in oldestFirst.GroupBy(row => row.Backup.ClusterUid, StringComparer.Ordinal))
        {
            var reset = BackupWarnings.DescribeReset([.. clusterRows.Select(row => row.Backup)]);
            rows.AddRange(clusterRows.SkipLast(1));
            var last = clusterRows.Last();
            rows.Add(last with { Newest = reset is null && !last.Backup.IsOfEmptyNode() });
        }

        return new BackupListReport([.. rows], [.. unusableFiles]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var table = new TextTable("cluster", "index#", "time", "workers#", "collections#", "shards#", "note", "file");
        foreach (var row in Backups)
        {
            var backup = row.Backup;
            table.AddTextRow(
                $"{backup.ClusterNumber} ({backup.ClusterUid})",
                Display.Format(backup.Index),
                Display.FormatTime(row.TakenUnixMs),
                Display.Format(backup.Workers),
                Display.Format(backup.Collections),
                Display.Format(backup.Shards),
                string.Join(", ", GetNotes(row)),
                Path.GetFileName(backup.File));
        }

        if (!Backups.IsEmpty)
        {
            Display.WriteTable(console, table);
        }

        foreach (var file in UnusableFiles)
        {
            console.WriteLine($"warning: {file.Problem}");
        }
    }

    private static BackupRow CreateRow(BackupSummary backup, TimeProvider time) =>
        new(backup, backup.GetTakenUnixMs(), BackupWarnings.IsFromTheFuture(backup, time), Newest: false);

    private static IEnumerable<string> GetNotes(BackupRow row)
    {
        if (row.Newest)
        {
            yield return "newest";
        }

        if (row.FromTheFuture)
        {
            yield return "time in the future";
        }

        if (row.Backup.IsOfEmptyNode())
        {
            yield return "empty node";
        }
        else if (row.Backup.Collections == 0)
        {
            yield return "no collections";
        }
    }

    /// <summary>
    /// One intact backup. <c>Newest</c> is true for the last row of each cluster, unless an earlier row has higher ids.
    /// The state of an empty node belongs to no cluster.
    /// </summary>
    internal sealed record BackupRow(BackupSummary Backup, long TakenUnixMs, bool FromTheFuture, bool Newest);

    /// <summary>A file that cannot be restored. The problem names the file.</summary>
    internal sealed record UnusableFile(string File, string Problem);
}
