using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class CheckCommandTests : IDisposable
{
    private const string Valid = "the settings of node 1 are valid\n";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vectron-pd-check-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task ValidSettings_PassBesideARunningNode_AndNothingIsWritten()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();

        var run = await CheckAsync("-grpc-addr", $"{node.LocalEndpoint}", "-backup-dir", $"{folder.FullName}/backups");

        (run.ExitCode, run.Output).Should().Be((ServerExitCode.Ok, Valid));
        folder.GetFileSystemInfos().Should().BeEmpty();
    }

    [Fact]
    public async Task WrongSettings_AreAllNamed()
    {
        var run = await CheckAsync("-stale-routes", "ten", "-node-id", "2");

        (run.ExitCode, run.Output).Should().Be((ServerExitCode.WrongSettings, ""));
        run.Errors.Should().ContainAll("-stale-routes", "-node-id");
    }

    [Fact]
    public async Task DoubtfulSetting_PassesWithAWarning()
    {
        var run = await CheckAsync("-stale-routes", "600");

        (run.ExitCode, run.Output).Should().Be((ServerExitCode.Ok, Valid));
        run.Errors.Should().Match("*warning: -stale-routes*has no unit*");
    }

    [Theory]
    [InlineData("vectron://1/peer/1", 0, "")]
    [InlineData("vectron://1/peer/2", 2, "must be for vectron://1/peer/1")]
    public async Task Certificate_MustBeTheNodesOwn(string identity, int exitCode, string error)
    {
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("node", identity);

        var run = await CheckAsync("-tls-cert", certificate, "-tls-key", key, "-tls-ca", authority.CertificatePath);

        run.ExitCode.Should().Be((ServerExitCode)exitCode, run.Errors);
        run.Errors.Should().Match($"*{error}*");
    }

    [Fact]
    public async Task DataOfTheGoDriver_IsRefused()
    {
        folder.CreateSubdirectory("data/node-1/nodehost-1");

        var run = await CheckAsync();

        (run.ExitCode, run.Output).Should().Be((ServerExitCode.DataDirectoryRefused, ""));
        run.Errors.Should().Contain("Go placement driver");
    }

    private async Task<(ServerExitCode ExitCode, string Output, string Errors)> CheckAsync(params string[] flags)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        string[] arguments = ["check", "-data-dir", Path.Combine(folder.FullName, "data"), .. flags];
        var exitCode = await EntryPoint.RunAsync(arguments, output, Stream.Null, error);
        return (exitCode, output.ToString(), error.ToString());
    }
}
