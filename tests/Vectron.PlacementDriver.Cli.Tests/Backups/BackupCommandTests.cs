using System.Diagnostics;
using System.Runtime.Versioning;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

[Collection(SharedCluster.Name)]
public sealed class BackupCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-backup-").FullName;

    private string BackupPath => Path.Combine(directory, "backup.jsonl");

    [Fact]
    public async Task Backup_OfACluster_WritesAValidFileAndPrintsASummary()
    {
        var run = await cluster.RunAsync("backup", BackupPath);

        GoldenOutput.ShouldEqual("backup", MaskDirectory(run), cluster);
        GoldenOutput.ShouldEqual("backup-check", MaskDirectory(await InProcessCli.RunAsync("backup", "check", BackupPath)), cluster);
        Directory.GetFiles(directory).Should().Equal(BackupPath);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Backup_ToStandardOutput_InAScript_PrintsNothingElse()
    {
        var run = await CliProcess.RunAsync("backup", "-", "--address", cluster.Addresses);
        await System.IO.File.WriteAllTextAsync(BackupPath, run.Output);

        GoldenOutput.ShouldEqual("backup-standard", run with { Output = "" }, cluster);
        GoldenOutput.ShouldEqual("backup-check", MaskDirectory(await InProcessCli.RunAsync("backup", "check", BackupPath)), cluster);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(20, 7)]
    [Trait("Category", "Long")]
    public async Task Check_OfStandardInput_AcceptsOnlyAWholeBackup(int missingBytes, int exitCode)
    {
        await cluster.RunAsync("backup", BackupPath);
        var bytes = await System.IO.File.ReadAllBytesAsync(BackupPath);

        var run = await CliProcess.RunAsync(bytes.AsMemory()[..^missingBytes], ["backup", "check", "-"]);

        run.ExitCode.Should().Be(exitCode, run.ToString());
        run.ToString().Should().Contain("standard input");
    }

    [LinuxFact("runs a shell script")]
    [Trait("Category", "Long")]
    public async Task Backup_IntoAClosedPipe_FailsWithTheReason()
    {
        // The shell starts the command only after the test has closed the read end of the output pipe.
        using var shell = Process.Start(new ProcessStartInfo(
            "sh", ["-c", "read go; exec \"$@\"", "sh", CliProcess.LauncherPath, CliProcess.ProgramPath, "backup", "-", "--address", cluster.Addresses])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        shell.StandardOutput.Close();
        shell.StandardInput.Close();

        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var killOnTimeout = timeout.Token.Register(shell.Kill);
        var errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();

        errors.Should().Contain("the backup is incomplete, because standard output cannot be written");
        shell.ExitCode.Should().Be((int)ExitCode.WrongUsage);
    }

    // dd copies byte by byte, so the first command finds its small pipe full, and the second finds its own empty.
    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task BackupAndCheck_ThroughNonBlockingPipes_WaitForTheOtherEnd()
    {
        Skip.IfNot(OperatingSystem.IsLinux() && File.Exists("/usr/bin/perl"), "this test needs Linux and Perl");
        const string script = """
            set -o pipefail
            non_blocking() {
                perl -MFcntl -e 'my $set_pipe_size = 1031;
                    for (*STDIN, *STDOUT) { fcntl($_, $set_pipe_size, 4096) && fcntl($_, F_SETFL, O_NONBLOCK) }
                    exec @ARGV' "$@" 2>>errors
            }
            non_blocking "$1" "$2" backup - --address "$3" </dev/null | dd bs=1 status=none | tee backup.jsonl |
                non_blocking "$1" "$2" backup check - >/dev/null
            """;
        string[] arguments = ["-c", script, "bash", CliProcess.LauncherPath, CliProcess.ProgramPath, cluster.Addresses];

        using var shell = Process.Start(new ProcessStartInfo("bash", arguments) { WorkingDirectory = directory })!;
        await shell.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));

        shell.ExitCode.Should().Be(0, await File.ReadAllTextAsync(Path.Combine(directory, "errors")));
        new FileInfo(BackupPath).Length.Should().BeGreaterThan(4096, "the backup must not fit into the pipe");
    }

    // The console can fail to write to standard error once standard output is closed.
    [LinuxFact("runs a shell script")]
    [Trait("Category", "Long")]
    public async Task Backup_IntoAPipe_KeepsItOpenUntilTheSummaryIsPrinted()
    {
        // A native program prints its summary so quickly that a single try seldom notices an early end of the pipe.
        const string script = """
            for _ in $(seq 20); do
                "$@" 2>errors | { cat >/dev/null; test -s errors; } || exit 1
            done
            """;
        string[] backup =
            [CliProcess.LauncherPath, CliProcess.ProgramPath, "backup", "-", "-o", "json", "-a", cluster.Addresses];

        using var shell = Process.Start(
            new ProcessStartInfo("sh", ["-c", script, "sh", .. backup]) { WorkingDirectory = directory })!;
        await shell.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));

        shell.ExitCode.Should().Be(0, "the summary must precede the end of the pipe");
        (await File.ReadAllTextAsync(Path.Combine(directory, "errors"))).Should().Contain("revision");
    }

    [Fact]
    public async Task Backup_ToAnExistingFile_IsRefused()
    {
        await System.IO.File.WriteAllTextAsync(BackupPath, "existing content");

        GoldenOutput.ShouldEqual("backup-exists", MaskDirectory(await cluster.RunAsync("backup", BackupPath)), cluster);
        (await System.IO.File.ReadAllTextAsync(BackupPath)).Should().Be("existing content");
    }

    [LinuxFact("checks file modes")]
    [UnsupportedOSPlatform("windows")]
    public async Task Backup_ToAFile_MakesTheFileReadableOnlyByItsOwner()
    {
        (await cluster.RunAsync("backup", BackupPath)).ExitCode.Should().Be(0);

        System.IO.File.GetUnixFileMode(BackupPath).Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    // In a shared directory, another user could put a symlink at the backup's temporary path, to make the backup
    // overwrite another file.
    [LinuxFact("creates symbolic links")]
    public async Task Backup_WithASymlinkAtItsTemporaryPath_DoesNotWriteToTheLinkTarget()
    {
        var target = Path.Combine(directory, "target");
        await System.IO.File.WriteAllTextAsync(target, "existing content");
        System.IO.File.CreateSymbolicLink($"{BackupPath}.unfinished", target);

        (await cluster.RunAsync("backup", BackupPath)).ExitCode.Should().Be(0);

        (await System.IO.File.ReadAllTextAsync(target)).Should().Be("existing content");
    }

    [Fact]
    public async Task Check_OfADamagedBackup_ReportsTheDamage()
    {
        (await cluster.RunAsync("backup", BackupPath)).ExitCode.Should().Be(0);
        var bytes = await System.IO.File.ReadAllBytesAsync(BackupPath);
        bytes[^200] ^= 1;
        await System.IO.File.WriteAllBytesAsync(BackupPath, bytes);
        var corruptedCheck = await InProcessCli.RunAsync("backup", "check", BackupPath);
        await System.IO.File.WriteAllBytesAsync(BackupPath, bytes[..^300]);
        var truncatedCheck = await InProcessCli.RunAsync("backup", "check", BackupPath);

        corruptedCheck.ExitCode.Should().Be((int)ExitCode.No);
        corruptedCheck.Errors.Should().Contain("damaged");
        truncatedCheck.ExitCode.Should().Be((int)ExitCode.No);
    }

    public void Dispose() => Directory.Delete(directory, recursive: true);

    private CliRun MaskDirectory(CliRun run) => run with
    {
        Output = run.Output.Replace(directory, "<directory>", StringComparison.Ordinal),
        Errors = run.Errors.Replace(directory, "<directory>", StringComparison.Ordinal),
    };
}
