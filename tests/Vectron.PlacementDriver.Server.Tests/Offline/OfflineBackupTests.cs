using System.Text;
using Vectron.PlacementDriver.Server.Offline;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Tests.Offline;

/// <summary>Tests how the server's subcommands read a backup.</summary>
public sealed class OfflineBackupTests : IDisposable
{
    private readonly string file = Path.GetTempFileName();
    private readonly string backup;

    public OfflineBackupTests()
    {
        using var content = new MemoryStream();
        SnapshotCodec.Write(PlacementSnapshot.Empty, content);
        backup = Encoding.UTF8.GetString(content.ToArray());
    }

    public void Dispose() => File.Delete(file);

    [Theory]
    [InlineData("us-ascii", "\r\n", "\r\n")]
    [InlineData("us-ascii", "\r", "\r")]
    [InlineData("us-ascii", "\n", "")]
    [InlineData("us-ascii", " \n", "\n\n")]
    [InlineData("utf-8", "\n", "\n")]
    [InlineData("utf-16", "\r\n", "\r\n")]
    [InlineData("utf-16BE", "\n", "")]
    public async Task Dump_BackupSavedByAnEditor_PrintsTheOriginal(string encoding, string lineEnd, string fileEnd)
    {
        var saved = backup.TrimEnd().ReplaceLineEndings(lineEnd) + fileEnd;
        await File.WriteAllTextAsync(file, saved, Encoding.GetEncoding(encoding));

        (await RunAsync("dump", file)).Should().Be((ServerExitCode.Ok, backup, ""));
    }

    [Fact]
    public async Task Dump_TruncatedBackup_IsRefused()
    {
        await File.WriteAllTextAsync(file, backup[..^2]);

        (await RunAsync("dump", file)).ExitCode.Should().Be(ServerExitCode.DataDirectoryRefused);
    }

    [Fact]
    public async Task Dump_CompressedBackup_NamesTheCause()
    {
        await File.WriteAllBytesAsync(file, [0x1F, 0x8B, 0x08]);

        var (exitCode, _, errors) = await RunAsync("dump", file);

        exitCode.Should().Be(ServerExitCode.DataDirectoryRefused);
        errors.Should().Contain("decompress it first");
    }

    [Fact]
    public async Task Diff_ThreeBackups_IsAUsageError()
    {
        await File.WriteAllTextAsync(file, backup);

        var (exitCode, _, errors) = await RunAsync("diff", file, file, "third.jsonl");

        exitCode.Should().Be(ServerExitCode.WrongSettings);
        errors.Should().Contain("unexpected argument \"third.jsonl\"");
    }

    private static async Task<(ServerExitCode ExitCode, string Output, string Errors)> RunAsync(params string[] args)
    {
        using var output = new MemoryStream();
        await using var errors = new StringWriter();
        var exitCode = await OfflineCommands.RunAsync(args, output, errors, CancellationToken.None);
        return (exitCode, Encoding.UTF8.GetString(output.ToArray()), errors.ToString());
    }
}
