using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The summary of a backup that passed the integrity check.</summary>
internal sealed record BackupReport(BackupSummary Backup) : Report
{
    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.MarkupLineInterpolated($"{Backup.File}: intact, {Display.FormatBytes(Backup.Bytes)}");
        console.MarkupLineInterpolated($"cluster   {Backup.ClusterNumber} ({Backup.ClusterUid})");
        console.MarkupLineInterpolated($"revision  {Backup.Revision} at log index {Backup.Index}, {Display.FormatTime(Backup.ClockUnixMs)}");
        console.MarkupLineInterpolated($"holds     {DescribeContents(Backup)}");
        console.MarkupLineInterpolated($"sha256    {Backup.Sha256}");
    }

    /// <summary>Says how many workers, collections and shards a backup holds.</summary>
    internal static string DescribeContents(BackupSummary backup) => string.Join(
        ", ",
        Plural.Of(backup.Workers, "worker"),
        Plural.Of(backup.Collections, "collection"),
        Plural.Of(backup.Shards, "shard"));
}
