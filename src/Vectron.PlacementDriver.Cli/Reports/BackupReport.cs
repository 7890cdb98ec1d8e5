using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Shared;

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
        console.MarkupLineInterpolated($"holds     {Plural.Of(Backup.Workers, "worker")}, {Plural.Of(Backup.Collections, "collection")}, {Plural.Of(Backup.Shards, "shard")}");
        console.MarkupLineInterpolated($"sha256    {Backup.Sha256}");
    }
}
