using System.Diagnostics;
using System.Runtime.Versioning;

namespace Vectron.PlacementDriver.Cli.Tests;

[Collection(ClusterScene.Name)]
public sealed class BackupCommandTests(ClusterFixture cluster) : IDisposable
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-backup-").FullName;

    private string File => Path.Combine(directory, "backup.jsonl");

    [Fact]
    public async Task Backup_OfACluster_WritesAValidFileAndPrintsASummary()
    {
        var run = await cluster.RunAsync("backup", File);

        GoldenOutput.ShouldEqual("backup", MaskDirectory(run), cluster);
        GoldenOutput.ShouldEqual("backup-check", MaskDirectory(await InProcess.RunAsync("backup", "check", File)), cluster);
        Directory.GetFiles(directory).Should().Equal(File);
    }

    [Fact]
    public async Task Backup_ToStandardOutput_PrintsTheSummaryToStandardError()
    {
        var run = await CliProcess.RunAsync("backup", "-", "--address", cluster.Addresses);
        await System.IO.File.WriteAllTextAsync(File, run.Output);

        GoldenOutput.ShouldEqual("backup-standard", run with { Output = "" }, cluster);
        GoldenOutput.ShouldEqual("backup-check", MaskDirectory(await InProcess.RunAsync("backup", "check", File)), cluster);
    }

    [Fact]
    public async Task Backup_IntoAClosedPipe_FailsAndSaysWhy()
    {
        // The shell starts the command only after the reading end is closed.
        using var shell = Process.Start(new ProcessStartInfo(
            "sh", ["-c", "read go; exec \"$@\"", "sh", CliProcess.Host, CliProcess.Program, "backup", "-", "--address", cluster.Addresses])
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

    [Fact]
    public async Task Backup_ToAnExistingFile_IsRefused()
    {
        await System.IO.File.WriteAllTextAsync(File, "mine");

        GoldenOutput.ShouldEqual("backup-exists", MaskDirectory(await cluster.RunAsync("backup", File)), cluster);
        (await System.IO.File.ReadAllTextAsync(File)).Should().Be("mine");
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Backup_IsReadableOnlyByItsOwner()
    {
        (await cluster.RunAsync("backup", File)).ExitCode.Should().Be(0);

        System.IO.File.GetUnixFileMode(File).Should().Be(UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    // In a shared directory, another user may have created the link.
    [Fact]
    public async Task Backup_WithASymlinkAtItsTemporaryPath_DoesNotWriteToTheLinkTarget()
    {
        var target = Path.Combine(directory, "target");
        await System.IO.File.WriteAllTextAsync(target, "mine");
        System.IO.File.CreateSymbolicLink($"{File}.unfinished", target);

        (await cluster.RunAsync("backup", File)).ExitCode.Should().Be(0);

        (await System.IO.File.ReadAllTextAsync(target)).Should().Be("mine");
    }

    [Fact]
    public async Task Check_OfADamagedBackup_ReportsTheDamage()
    {
        (await cluster.RunAsync("backup", File)).ExitCode.Should().Be(0);
        var bytes = await System.IO.File.ReadAllBytesAsync(File);
        bytes[^200] ^= 1;
        await System.IO.File.WriteAllBytesAsync(File, bytes);
        var corruptedCheck = await InProcess.RunAsync("backup", "check", File);
        await System.IO.File.WriteAllBytesAsync(File, bytes[..^300]);
        var truncatedCheck = await InProcess.RunAsync("backup", "check", File);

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
