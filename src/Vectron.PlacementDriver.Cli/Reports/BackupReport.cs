using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;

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
        console.MarkupLineInterpolated($"holds     {Backup.Workers} worker(s), {Backup.Collections} collection(s), {Backup.Shards} shard(s)");
        console.MarkupLineInterpolated($"sha256    {Backup.Sha256}");
        WriteFormatLimits(console, Backup);
    }

    /// <summary>Says what a backup cannot hold because of its format. Writes nothing for the newest format.</summary>
    public static void WriteFormatLimits(IAnsiConsole console, BackupSummary backup)
    {
        var dropped = backup.Version switch
        {
            1 => "marks on incomplete or unverified copies, delete protection and records of poor indexes",
            2 => "marks on incomplete copies, delete protection and records of poor indexes",
            3 => "records of poor indexes, and of what search-only workers have missed",
            _ => null,
        };
        if (dropped is not null)
        {
            console.WriteLine($"format    {backup.Version}, an older format that drops {dropped}");
        }
    }
}
