using System.CommandLine;
using System.IO.Compression;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary><c>restore FILE</c>: restores a backup into a new cluster.</summary>
internal static class RestoreCommand
{
    private static readonly Argument<string> FileArgument = new("file")
    {
        Description = "Backup file, or '-' for standard input. With '-', you must also give --yes",
        Validators = { PathArguments.RejectEmpty },
    };

    private static readonly Option<string> Reason = new("--reason") { Description = "Reason to record in the history" };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command(
        "restore", "Restores a backup into an empty cluster, which stays frozen until you have checked it")
    {
        FileArgument, ChangeCommand.DryRun, Reason, Confirmation.Yes,
    }.WithReport(RestoreAsync);

    private static async Task<Report> RestoreAsync(Session session, CancellationToken cancellationToken)
    {
        // Check the backup and the cluster before sending anything. Each check throws if it fails.
        var (backup, file) = ReadAndCheck(session.GetRequired(FileArgument));
        await using var fileScope = file;
        BackupWarnings.ShowBeforeRestore(backup, TimeProvider.System);
        var size = ToSize(backup.Counts);
        var target = (await session.Admin.CanRestoreAsync(size, backup.Version, call: null, cancellationToken)).Value;
        BackupWarnings.ShowNewer(backup, target.NewestBackups);
        BackupWarnings.ShowReplacedPools(backup, target.PoolMembers);
        if (session.Get(ChangeCommand.DryRun))
        {
            return new RestoreReport(backup, target.ClusterNumber, target.ClusterUid, Restored: null);
        }

        Confirmation.Require(session, DescribeRestore(backup, target.ClusterNumber));
        var restored = await SendAsync(session, backup, file, cancellationToken);
        return new RestoreReport(backup, target.ClusterNumber, target.ClusterUid, RestoreReport.RestoredState.Of(restored));
    }

    private static (BackupSummary Backup, Stream File) ReadAndCheck(string path)
    {
        // Keep a copy, so that the cluster gets exactly the lines that were checked. The copy is compressed, so even
        // the largest backup that a cluster accepts fits in memory.
        var compressedCopy = new MemoryStream();
        BackupSummary backup;
        using (var compressor = new GZipStream(compressedCopy, CompressionLevel.Fastest, leaveOpen: true))
        {
            backup = BackupFile.CheckInput(path, copy: compressor);
        }

        compressedCopy.Position = 0;
        return (backup, new GZipStream(compressedCopy, CompressionMode.Decompress));
    }

    private static StateSize ToSize(StateCounts counts) => new()
    {
        Workers = (uint)counts.Workers,
        SearchOnlyWorkers = (uint)counts.SearchOnlyWorkers,
        Collections = (uint)counts.Collections,
        Shards = (uint)counts.Shards,
        Replicas = (ulong)counts.Replicas,
        NameBytes = (ulong)counts.NameBytes,
        AddressBytes = (ulong)counts.AddressBytes,
        FormerHosts = (ulong)counts.FormerHosts,
        OtherBytes = (ulong)counts.OtherBytes,
    };

    private static string DescribeRestore(BackupSummary backup, ulong clusterNumber)
    {
        var workers = Plural.Of(backup.Workers, "worker");
        var collections = Plural.Of(backup.Collections, "collection");
        var shards = Plural.Of(backup.Shards, "shard");
        return $"Cluster {clusterNumber} will get the {workers}, {collections} and {shards} of {backup.File}, "
            + $"taken at {Display.FormatTime(backup.ClockUnixMs)}, and will be frozen.";
    }

    private static async Task<FinishRestoreResponse> SendAsync(
        Session session, BackupSummary backup, Stream file, CancellationToken cancellationToken)
    {
        var reason = session.Get(Reason) ?? "";

        // The usual default of --timeout is too short for a large backup.
        TimeSpan? timeout = session.IsGiven(GlobalOptions.Timeout) ? session.Timeout : null;
        if (!Terminal.IsWatched)
        {
            return await session.Admin.RestoreBackupAsync(file, timeout, reason, progress: null, cancellationToken);
        }

        return await Terminal.StandardError.Progress().StartAsync(async display =>
        {
            var bar = display.AddTask("sending the backup", maxValue: Math.Max(1, backup.Bytes));
            var progress = new ProgressBarAdapter(bar, backup.Bytes);
            return await session.Admin.RestoreBackupAsync(file, timeout, reason, progress, cancellationToken);
        });
    }

    private sealed class ProgressBarAdapter(ProgressTask bar, long totalBytes) : IProgress<long>
    {
        public void Report(long value)
        {
            bar.Value = value;
            if (value >= totalBytes)
            {
                bar.Description = "restoring";
            }
        }
    }
}
