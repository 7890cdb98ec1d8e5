using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary><c>backup list DIR</c>: checks the backups in a directory, and finds the newest.</summary>
internal static class BackupListCommand
{
    private static readonly Argument<string> DirectoryArgument = new("directory")
    {
        Description = "Directory with backups",
        Validators = { PathArguments.RejectEmpty },
    };

    private static readonly Option<string> Cluster = new("--cluster") { Description = "Only backups of the cluster whose random id starts with this text" };
    private static readonly Option<bool> Newest = new("--newest") { Description = "Print only the path of the intact backup with the highest log index" };

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command("list", "Checks and lists the backups in a directory; needs no cluster")
    {
        DirectoryArgument, Cluster, Newest,
    }.WithAction((session, cancellationToken) => Task.FromResult(Run(session, cancellationToken)));

    private static ExitCode Run(Session session, CancellationToken cancellationToken)
    {
        var (directory, uidPrefix) = (session.GetRequired(DirectoryArgument), session.Get(Cluster) ?? "");
        var list = ReadDirectory(directory, uidPrefix, cancellationToken);
        if (session.Get(Newest))
        {
            ShowNewest(list, session.IsJsonOutput);
        }
        else
        {
            CommandOutput.Show(list, session.IsJsonOutput);
        }

        if (list.Backups.IsEmpty)
        {
            var ofCluster = uidPrefix.Length > 0 ? $" of a cluster whose random id starts with '{uidPrefix}'" : "";
            throw new NotFoundException($"{directory} has no intact backup{ofCluster}");
        }

        return ExitCode.Done;
    }

    private static BackupListReport ReadDirectory(string directory, string uidPrefix, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(directory))
        {
            throw new UsageException($"{directory} {(File.Exists(directory) ? "is not a directory" : "does not exist")}");
        }

        List<BackupSummary> backups = [];
        List<BackupListReport.UnusableFile> unusableFiles = [];

        // Open the newest files first. A running node takes an extra backup after important changes, and may soon
        // replace that file with the next extra backup.
        var files = Directory.GetFiles(directory).OrderDescending(StringComparer.Ordinal);
        foreach (var file in files.Where(file => !file.EndsWith(".unfinished", StringComparison.Ordinal)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                if (!HasContent(file))
                {
                    throw new InvalidDataException($"{file} is empty or not a regular file");
                }

                backups.Add(BackupFile.Check(file));
            }
            catch (Exception failure) when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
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
        return BackupListReport.Of(
            backups.Where(backup => backup.ClusterUid.StartsWith(uidPrefix, StringComparison.OrdinalIgnoreCase)), unusableFiles, TimeProvider.System);
    }

    // Opening a named pipe would wait for a writer. Pipes, sockets and devices all have a length of 0.
    private static bool HasContent(string file) =>
        new FileInfo(File.ResolveLinkTarget(Path.GetFullPath(file), returnFinalTarget: true)?.FullName ?? file).Length > 0;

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

    // If the backups come from several clusters, the operator must choose a cluster, because their log indexes cannot
    // be compared. A cluster whose backups have no collections is ignored if another cluster has collections.
    private static BackupSummary? FindNewest(BackupListReport list)
    {
        var clusters = list.Backups.Select(row => row.Backup).GroupBy(backup => backup.ClusterUid, StringComparer.Ordinal).ToArray();
        var withCollections = Array.FindAll(clusters, cluster => cluster.Any(backup => backup.Collections > 0));
        var candidates = withCollections.Length > 0 ? withCollections : clusters;

        // The list has each cluster's newest backup last.
        return candidates switch
        {
            [] => null,
            [var only] => only.Last(),
            var several => throw new UsageException(
                $"the directory has backups of {several.Length} clusters: choose one of {string.Join(", ", several.Select(cluster => cluster.Key))} with --cluster"),
        };
    }
}
