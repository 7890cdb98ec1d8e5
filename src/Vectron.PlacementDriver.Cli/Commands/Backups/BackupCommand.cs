using System.CommandLine;
using System.IO.Pipelines;
using System.IO.Pipes;
using Microsoft.Win32.SafeHandles;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands.Backups;

/// <summary><c>backup FILE</c> and <c>backup check FILE</c>.</summary>
internal static class BackupCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build()
    {
        var file = new Argument<string>("file") { Description = "File to write, which must not exist yet; '-' is standard output" };
        file.Validators.Add(PathArguments.RejectEmpty);
        return new Command("backup", "Saves the whole state to a file") { file, BuildCheck(), BackupListCommand.Build() }.WithAction(async (session, cancellationToken) =>
        {
            if (session.GetRequired(file) == BackupFile.StandardStreamName)
            {
                CommandOutput.ShowOnStandardError(await WriteToStandardOutputAsync(session, cancellationToken), session.IsJsonOutput);
            }
            else
            {
                CommandOutput.Show(await SaveAsync(session, session.GetRequired(file), cancellationToken), session.IsJsonOutput);
            }

            return ExitCode.Done;
        });
    }

    private static Command BuildCheck()
    {
        var file = new Argument<string>("file") { Description = "Backup file, or '-' for standard input" };
        file.Validators.Add(PathArguments.RejectEmpty);
        return new Command("check", "Checks a backup and shows what it contains; needs no cluster") { file }.WithReport((session, _) =>
        {
            var backup = BackupFile.CheckInput(session.GetRequired(file));
            BackupWarnings.Show(backup, TimeProvider.System);
            return Task.FromResult<Report>(new BackupReport(backup));
        });
    }

    private static async Task<Report> SaveAsync(Session session, string path, CancellationToken cancellationToken)
    {
        if (File.Exists(path))
        {
            throw new UsageException($"{path} exists, and backups never overwrite a file");
        }

        if (Directory.Exists(path) || !Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(path))))
        {
            throw new UsageException($"{path} cannot be written: {(Directory.Exists(path) ? "it is a folder" : "its folder does not exist")}");
        }

        // Write to a temporary file and rename it, so that a file with the final name is always complete. The temporary
        // name is random to prevent symlink attacks.
        var temporaryPath = $"{path}.{Path.GetRandomFileName()}.unfinished";
        var output = new FileStream(temporaryPath, CreateOwnerOnlyFileOptions());
        try
        {
            await using (output)
            {
                await SaveAsync(session, output, cancellationToken);
            }

            // Check throws if the file is damaged, so a damaged file never gets the final name.
            _ = BackupFile.Check(temporaryPath);
            File.Move(temporaryPath, path, overwrite: false);
        }
        catch
        {
            File.Delete(temporaryPath);
            throw;
        }

        return new BackupReport(BackupFile.Check(path));
    }

    // A backup contains the whole state, so other users of this machine must not read it.
    private static FileStreamOptions CreateOwnerOnlyFileOptions()
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 1 << 16 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return options;
    }

    // Checks the backup while it is written, because standard output cannot be read back.
    private static async Task<Report> WriteToStandardOutputAsync(Session session, CancellationToken cancellationToken)
    {
        if (!Console.IsOutputRedirected)
        {
            throw new UsageException("a backup cannot be shown on a terminal: redirect standard output, or give a file name");
        }

        var pipe = new Pipe();
        var checkTask = Task.Run(
            () =>
            {
                using var pipeInput = pipe.Reader.AsStream();
                using var output = OpenStandardOutput();
                try
                {
                    return BackupFile.Check(pipeInput, "standard output", output);
                }
                catch (IOException failure)
                {
                    throw new IOException($"the backup is incomplete, because standard output cannot be written: {failure.Message}", failure);
                }
            },
            cancellationToken);
        await using (var pipeOutput = pipe.Writer.AsStream())
        {
            await TakeAsync(session, pipeOutput, cancellationToken);
        }

        return new BackupReport(await checkTask);
    }

    // If standard output is a pipe, this method does not use the console stream. That stream ignores broken-pipe
    // errors, so a failed backup would look successful.
    private static Stream OpenStandardOutput()
    {
        if (OperatingSystem.IsWindows())
        {
            return Console.OpenStandardOutput();
        }

        // Disposing of the stream blocks until the handle is closed, so the stream must own the handle.
        const int standardOutputDescriptor = 1;
        var descriptor = new SafePipeHandle(standardOutputDescriptor, ownsHandle: true);
        try
        {
            return new AnonymousPipeClientStream(PipeDirection.Out, descriptor);
        }
        catch (IOException)
        {
            // Standard output is a file or a device. The console stream does report write errors for those.
            descriptor.SetHandleAsInvalid();
            return Console.OpenStandardOutput();
        }
    }

    private static async Task TakeAsync(Session session, Stream output, CancellationToken cancellationToken)
    {
        if ((await session.Admin.TakeBackupAsync(output, cancellationToken)).Omissions is { Count: > 0 } omissions)
        {
            CommandOutput.WriteNote($"warning: this vectron-pd is older than the cluster, so the backup drops {string.Join(", ", omissions)}");
        }
    }

    private static async Task SaveAsync(Session session, FileStream output, CancellationToken cancellationToken)
    {
        if (!Terminal.IsInteractive)
        {
            await TakeAsync(session, output, cancellationToken);
            return;
        }

        await Terminal.StandardError.Status().StartAsync("reading the state", async status =>
        {
            var backupTask = TakeAsync(session, output, cancellationToken);
            while (await Task.WhenAny(backupTask, Task.Delay(200, cancellationToken)) != backupTask)
            {
                status.Status($"{Display.FormatBytes(output.Position)} saved");
            }

            await backupTask;
        });
    }
}
