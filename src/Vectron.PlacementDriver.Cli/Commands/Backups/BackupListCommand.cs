using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary><c>backup list DIR</c>: checks the backups in a directory, and finds the newest.</summary>
internal static class BackupListCommand
{
    private static readonly Argument<string> DirectoryArgument = new("directory")
    {
        Description = "Directory with backups",
        Validators = { PathArguments.RejectEmpty },
    };

    private static readonly Option<string> Cluster = new("--cluster")
    {
        Description = "Only backups of the cluster whose random id starts with this text",
    };

    private static readonly Option<bool> Newest = new("--newest")
    {
        Description = "Print only the path of the intact backup with the highest log index",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command("list", "Checks and lists the backups in a directory; needs no cluster")
    {
        DirectoryArgument, Cluster, Newest,
    }.WithOfflineAction(Run);

    private static ExitCode Run(ParseResult parsed, CancellationToken cancellationToken)
    {
        var directory = parsed.GetRequiredValue(DirectoryArgument);
        var uidPrefix = parsed.GetValue(Cluster) ?? "";
        var list = ReadDirectory(directory, uidPrefix, cancellationToken);
        if (parsed.GetValue(Newest))
        {
            ShowNewest(list, GlobalOptions.IsJsonOutput(parsed));
        }
        else if (!list.Backups.IsEmpty)
        {
            ShowAll(list, GlobalOptions.IsJsonOutput(parsed));
        }

        if (list.Backups.IsEmpty)
        {
            var ofCluster = uidPrefix.Length > 0 ? $" of a cluster whose random id starts with '{uidPrefix}'" : "";
            var failure = new NotFoundException($"{directory} has no intact backup{ofCluster}");

            // The list still names the files that cannot be used.
            throw parsed.GetValue(Newest) ? failure : new FailureWithReportException(list, failure);
        }

        return ExitCode.Done;
    }

    private static BackupListReport ReadDirectory(
        string directory, string uidPrefix, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(directory))
        {
            var problem = File.Exists(directory) ? "is not a directory" : "does not exist";
            throw new UsageException($"{directory} {problem}");
        }

        List<BackupSummary> backups = [];
        List<BackupListReport.UnusableFile> unusableFiles = [];

        // Open the newest files first, because a running node may soon replace its latest backup. The names of a
        // node's backups begin with their time.
        var files = Directory.GetFiles(directory).OrderDescending(StringComparer.Ordinal);
        foreach (var file in files.Where(file => !file.EndsWith(".unfinished", StringComparison.Ordinal)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                EnsureHasContent(file);
                backups.Add(BackupFile.Check(file));
            }
            catch (Exception failure)
                when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                // The directory may hold unrelated files. Report only those that are named like a backup.
                if (Path.GetFileName(file).Contains(".jsonl", StringComparison.OrdinalIgnoreCase))
                {
                    unusableFiles.Add(new(file, failure.Message));
                }
            }
        }

        // Return to the ascending order of file names.
        backups.Reverse();
        unusableFiles.Reverse();
        var backupsOfCluster = backups
            .Where(backup => backup.ClusterUid.StartsWith(uidPrefix, StringComparison.OrdinalIgnoreCase));
        return BackupListReport.Of(backupsOfCluster, unusableFiles, TimeProvider.System);
    }

    // Opening a named pipe would wait for a writer. Pipes, sockets and devices all have a length of 0.
    private static void EnsureHasContent(string file)
    {
        var linkTarget = File.ResolveLinkTarget(Path.GetFullPath(file), returnFinalTarget: true);
        var realPath = linkTarget?.FullName ?? file;
        if (new FileInfo(realPath).Length == 0)
        {
            throw new InvalidDataException($"{file} is empty or not a regular file");
        }
    }

    private static void ShowAll(BackupListReport list, bool asJson)
    {
        CommandOutput.Show(list, asJson);
        foreach (var cluster in GroupByCluster(list))
        {
            if (BackupWarnings.DescribeReset([.. cluster]) is { } reset)
            {
                CommandOutput.WriteNote($"warning: {reset}");
            }
        }
    }

    private static void ShowNewest(BackupListReport list, bool asJson)
    {
        foreach (var file in list.UnusableFiles)
        {
            CommandOutput.WriteNote($"warning: skipped a file that may be newer: {file.Problem}");
        }

        if (FindNewest(list) is not { } newest)
        {
            return;
        }

        if (asJson)
        {
            CommandOutput.Show(new BackupReport(newest), asJson);
        }
        else
        {
            Console.Out.WriteLine(VisibleText.Of(newest.File));
        }
    }

    private static BackupSummary? FindNewest(BackupListReport list)
    {
        var clusters = GroupByCluster(list);
        if (clusters.Length == 0)
        {
            return null;
        }

        clusters = [.. clusters.Where(cluster => !cluster.All(backup => backup.IsOfEmptyNode()))];
        if (clusters.Length == 0)
        {
            throw new NotFoundException(
                "the directory has only the states of empty nodes: salvage a node that has kept its data");
        }

        // Prefer the clusters that have collections, because an empty cluster may have been started by mistake.
        var withCollections = clusters.Where(cluster => cluster.Any(backup => backup.Collections > 0)).ToArray();
        var candidates = withCollections.Length > 0 ? withCollections : clusters;
        if (candidates.Length > 1)
        {
            // The log indexes of different clusters cannot be compared.
            var uids = string.Join(", ", candidates.Select(cluster => cluster.Key));
            throw new UsageException(
                $"the directory has backups of {candidates.Length} clusters: choose one of {uids} with --cluster");
        }

        if (BackupWarnings.DescribeReset([.. candidates[0]]) is { } reset)
        {
            throw new UsageException(reset);
        }

        // The list has each cluster's newest backup last.
        return candidates[0].Last();
    }

    private static IGrouping<string, BackupSummary>[] GroupByCluster(BackupListReport list) =>
        [.. list.Backups.Select(row => row.Backup).GroupBy(backup => backup.ClusterUid, StringComparer.Ordinal)];
}
