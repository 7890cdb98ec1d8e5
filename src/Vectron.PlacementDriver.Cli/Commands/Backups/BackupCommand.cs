using System.CommandLine;
using System.IO.Pipelines;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary><c>backup FILE</c> and <c>backup check FILE</c>.</summary>
internal static class BackupCommand
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build()
    {
        var file = new Argument<string>("file")
        {
            Description = "File to write, which must not exist yet; '-' is standard output",
        };
        file.Validators.Add(PathArguments.RejectEmpty);
        return new Command("backup", "Saves the whole state to a file")
        {
            file, BuildCheck(), BackupListCommand.Build(),
        }.WithAction((session, cancellationToken) => RunAsync(session, session.GetRequired(file), cancellationToken));
    }

    private static Command BuildCheck()
    {
        var file = new Argument<string>("file") { Description = "Backup file, or '-' for standard input" };
        file.Validators.Add(PathArguments.RejectEmpty);
        var command = new Command("check", "Checks a backup and shows what it contains; needs no cluster") { file };
        return command.WithOfflineReport(parsed =>
        {
            var backup = BackupFile.CheckInput(parsed.GetRequiredValue(file));
            BackupWarnings.Show(backup, TimeProvider.System);
            return new BackupReport(backup);
        });
    }

    private static async Task<ExitCode> RunAsync(Session session, string path, CancellationToken cancellationToken)
    {
        if (path == BackupFile.StandardStreamName)
        {
            var report = await WriteToStandardOutputAsync(session, cancellationToken);
            CommandOutput.ShowOnStandardError(report, session.IsJsonOutput, hasTrouble: false);
        }
        else
        {
            var report = await WriteToFileAsync(session, path, cancellationToken);
            CommandOutput.Show(report, session.IsJsonOutput);
        }

        return ExitCode.Done;
    }

    private static async Task<Report> WriteToFileAsync(
        Session session, string path, CancellationToken cancellationToken)
    {
        FileVerbs.ThrowIfVerb("backup", path);
        PrivateFile.ThrowIfStandardOutput(path);
        if (File.Exists(path))
        {
            throw new UsageException($"{path} exists, and backups never overwrite a file");
        }

        using (var file = new PrivateFile(path))
        {
            await using (var output = file.Create())
            {
                await DownloadWithProgressAsync(session, output, cancellationToken);
            }

            // Check throws if the file is damaged, so a damaged file never gets the final name.
            _ = BackupFile.Check(file.TemporaryPath);
            file.Complete();
        }

        // The summary of the first check names the temporary file, but the report must name the final file.
        return new BackupReport(BackupFile.Check(path));
    }

    // Checks the backup while it is written, because standard output cannot be read back.
    private static async Task<Report> WriteToStandardOutputAsync(Session session, CancellationToken cancellationToken)
    {
        if (!Console.IsOutputRedirected)
        {
            throw new UsageException("a backup cannot be shown on a terminal: redirect standard output, or give a file name");
        }

        var pipe = new Pipe();
        var checkTask = Task.Run(() => CheckAndCopyToStandardOutput(pipe.Reader), cancellationToken);
        await using (var pipeOutput = pipe.Writer.AsStream())
        {
            await DownloadAsync(session, pipeOutput, cancellationToken);
        }

        return new BackupReport(await checkTask);
    }

    private static BackupSummary CheckAndCopyToStandardOutput(PipeReader backup)
    {
        using var input = backup.AsStream();
        using var output = StandardStream.OpenOutput();
        try
        {
            return BackupFile.Check(input, name: "standard output", copy: output);
        }
        catch (IOException failure)
        {
            throw new IOException(
                $"the backup is incomplete, because standard output cannot be written: {failure.Message}", failure);
        }
    }

    private static async Task DownloadWithProgressAsync(
        Session session, FileStream output, CancellationToken cancellationToken)
    {
        if (!Terminal.IsWatched)
        {
            await DownloadAsync(session, output, cancellationToken);
            return;
        }

        await Terminal.StandardError.Status().StartAsync("reading the state", async status =>
        {
            var download = DownloadAsync(session, output, cancellationToken);
            while (!await EndsWithinAsync(download, ProgressInterval, cancellationToken))
            {
                status.Status($"{Display.FormatBytes(output.Position)} saved");
            }

            await download;
        });
    }

    private static async Task DownloadAsync(Session session, Stream output, CancellationToken cancellationToken)
    {
        var backup = await session.Admin.TakeBackupAsync(output, cancellationToken);
        if (backup.Omissions is { Count: > 0 })
        {
            var omissions = string.Join(", ", backup.Omissions);
            CommandOutput.WriteNote(
                $"warning: this vectron-pd is older than the cluster, so the backup drops {omissions}");
        }
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var firstToEnd = await Task.WhenAny(task, Task.Delay(timeout, cancellationToken));
        return firstToEnd == task;
    }
}
