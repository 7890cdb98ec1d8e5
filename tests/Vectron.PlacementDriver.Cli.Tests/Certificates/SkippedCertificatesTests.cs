namespace Vectron.PlacementDriver.Cli.Tests.Certificates;

public sealed class SkippedCertificatesTests : IDisposable
{
    private readonly CertsDirectory certs = new();

    public void Dispose() => certs.Dispose();

    [Theory]
    [InlineData("list", "pd1/node.pem")]
    [InlineData("renew", "pd1/node.pem")]
    [InlineData("list", "hosts/.pd1/node.CRT")]
    [InlineData("list", "node.CER")]
    [InlineData("renew", "node.cer")]
    public async Task Command_NamesWhatItLeavesOut_AndStillSucceeds(string command, string name)
    {
        var path = await CopyNodeCertificateAsync(name);
        var before = await File.ReadAllTextAsync(path);

        var run = await certs.RunAsync($"{command} -o json");

        run.ExitCode.Should().Be(0);
        run.Errors.Should().ContainAll("left out", path);
        run.Output.Should().NotContain("left out");
        (await File.ReadAllTextAsync(path)).Should().Be(before);
    }

    [Theory]
    [InlineData("notes/readme.txt")]
    [InlineData("..data/node-1.pem")]
    public async Task List_WithNothingLeftOut_DoesNotWarn(string name)
    {
        await CopyNodeCertificateAsync(name);

        (await certs.RunAsync("list")).Errors.Should().BeEmpty();
    }

    [Fact]
    public async Task Renew_OfANamedFile_RenewsItWithoutAWarning()
    {
        var path = await CopyNodeCertificateAsync("pd1/node.cer");
        var before = await File.ReadAllTextAsync(path);

        (await certs.RunAsync($"renew {path}")).Errors.Should().BeEmpty();

        (await File.ReadAllTextAsync(path)).Should().NotBe(before);
    }

    private async Task<string> CopyNodeCertificateAsync(string name)
    {
        await certs.PrepareAsync("create-ca", "create-node 1 pd1");
        var path = Path.GetFullPath(certs[name]);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.Copy(certs["node-1.pem"], path);
        return path;
    }
}
