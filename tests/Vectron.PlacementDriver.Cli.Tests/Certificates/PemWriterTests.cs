using System.Diagnostics;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

/// <summary>Tests the permissions of replaced files, and what a failed write leaves behind.</summary>
public sealed class PemWriterTests : IDisposable
{
    private readonly CertsDirectory certs = new();

    public void Dispose() => certs.Dispose();

    [SkippableTheory]
    [InlineData("renew", "10001:10001", "600", "600")]
    [InlineData("renew", "0:10001", "640", "640")]
    [InlineData("create-gateway edge --overwrite", "10001:10002", "644", "640")]
    public async Task ReplacedKey_KeepsItsOwnerGroupAndMode_ExceptForOthers(
        string line, string owners, string mode, string expectedMode)
    {
        Skip.IfNot(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "Only root can give files away.");
        await certs.PrepareAsync("create-ca", "create-gateway edge");
        var path = certs["gateway-edge.pem"];
        await RunAsync("chown", owners, path);
        await RunAsync("chmod", mode, path);

        await certs.PrepareAsync(line);

        (await RunAsync("stat", "-c", "%u:%g %a", path)).Should().Be($"{owners} {expectedMode}\n");
    }

    [Fact]
    public void Create_NamesNoFileUntilAllAreWritten()
    {
        File.WriteAllText(certs["file"], "not a directory");

        FluentActions.Invoking(() => PemWriter.Create(Secret("x.pem"), Secret("file/y.pem")))
            .Should().Throw<IOException>().WithMessage("*nothing was written");

        Directory.GetFiles(certs.FullName).Should().Equal(certs["file"]);
    }

    [Fact]
    public void Create_NeverOverwrites_AndSaysWhatItWrote()
    {
        File.WriteAllText(certs["y.pem"], "old");

        FluentActions.Invoking(() => PemWriter.Create(Secret("x.pem"), Secret("y.pem")))
            .Should().Throw<IOException>().WithMessage($"*y.pem*wrote only {certs["x.pem"]}");

        Directory.GetFiles(certs.FullName).Select(File.ReadAllText).Should().BeEquivalentTo("new\n", "old");
    }

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync().WaitAsync(Eventually.Limit);
        await process.WaitForExitAsync().WaitAsync(Eventually.Limit);
        process.ExitCode.Should().Be(0);
        return output;
    }

    private PemWriter.Content Secret(string fileName) => new(certs[fileName], "new", IsSecret: true);
}
