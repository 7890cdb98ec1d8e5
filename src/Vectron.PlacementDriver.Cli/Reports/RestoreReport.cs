using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Backups;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The result of restoring a backup, or of a dry run of the restore.</summary>
/// <param name="Backup">A summary of the backup file.</param>
/// <param name="ClusterNumber">The number of the target cluster.</param>
/// <param name="ClusterUid">The random id of the target cluster.</param>
/// <param name="Restored">The restored state; null after a dry run.</param>
internal sealed record RestoreReport(BackupSummary Backup, ulong ClusterNumber, string ClusterUid, RestoreReport.RestoredState? Restored) : Report
{
    /// <summary>True in a dry run, because a restore that is not refused changes the cluster; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange => Restored is null ? true : null;

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        console.WriteLine($"backup    of cluster {Backup.ClusterNumber} ({Backup.ClusterUid}), revision {Backup.Revision}, {Display.FormatTime(Backup.ClockUnixMs)}");
        console.WriteLine($"holds     {BackupReport.DescribeContents(Backup)}");
        console.WriteLine($"into      cluster {ClusterNumber} ({ClusterUid}), which keeps its id and its nodes");
        if (Restored is not { } restored)
        {
            console.WriteLine("Dry run: nothing was changed. Every id counter and epoch would start 2^20 above its value in the backup, and the cluster would be frozen.");
            return;
        }

        console.WriteLine($"now       revision {restored.Revision}, next worker {restored.NextWorkerId}, next shard {restored.NextShardId}, assignments epoch {restored.AssignmentsEpoch}");
        console.WriteLine("The cluster is frozen: workers get empty assignment lists, which they ignore, and nothing is placed, moved or removed.");
        console.WriteLine($"Point workers and gateways at the cluster. When 'vectron-pd scheduling' says \"{SchedulingReport.FreezeMayEnd}\", run 'vectron-pd freeze leave'.");
        console.WriteLine(
            "If most workers have restarted, the freeze needs --force: "
            + "see docs/reference/disasters.md#all-workers-are-down.");
        console.WriteLine(
            "Then run 'vectron-pd scrub --all': the backup does not know which copies were found incomplete after it "
            + "was taken.");
    }

    /// <summary>A summary of the cluster state after the restore.</summary>
    internal sealed record RestoredState(
        long Revision, int Workers, int Collections, int Shards, ulong NextWorkerId, ulong NextShardId, ulong AssignmentsEpoch)
    {
        /// <summary>Creates the state from a response.</summary>
        public static RestoredState Of(FinishRestoreResponse response) => new(
            response.Revision, response.Workers, response.Collections, response.Shards, response.NextWorkerId, response.NextShardId, response.AssignmentsEpoch);
    }
}
