using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests <c>debug</c> during outages, and with TLS.</summary>
[Trait("Category", "Long")]
public sealed class DebugOutageTests : IDisposable
{
    private readonly DebugFile file = new();

    public void Dispose() => file.Dispose();

    [Fact]
    public async Task WithoutAMajority_TheLastNodesStateIsSaved_AndWhatIsMissingIsListed()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync(cluster.Nodes[2]);
        await Task.WhenAll(cluster.Nodes.Take(2).Select(node => node.KillAsync()));

        var run = await InProcessCli.RunAsync([.. file.GetArguments(cluster.Nodes), "--timeout", "20s"]);

        run.ExitCode.Should().Be(0, run.ToString());
        var entries = file.Read();
        entries.Should().ContainKeys(DebugFile.Reports.Select(name => $"{name}.txt").Append("metrics/node-3.txt"));
        entries["status.txt"].Should().Contain("unavailable");
        entries["workers.json"].Should().Contain("raftAddress");
        entries["README.txt"].Should().ContainAll("missing metrics/node-1", "missing metrics/node-2", "outdated");
    }

    [Fact]
    public async Task NodeThatHangs_IsNotAwaited_AndTheFileSaysWhyItIsEmpty()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        var port = ((IPEndPoint)node.LocalEndpoint).Port;

        var run = await InProcessCli.RunAsync(
            "debug", file.FullPath, "--address", $"127.0.0.1:{port}", "--http-port", $"{port}", "--timeout", "1s");

        run.ExitCode.Should().Be((int)ExitCode.Unreachable);
        var entries = file.Read();
        entries.Keys.Should().BeEquivalentTo("README.txt", "versions.txt");
        entries["README.txt"].Should().ContainAll("missing status", "missing metrics/address-1");
    }

    [Fact]
    public async Task WithTls_ACertificateOrATokenGetsEverything_AndNeitherIsSaved()
    {
        var token = RandomNumberGenerator.GetHexString(64);
        var tokenHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(token)));
        var tokenFile = Path.Combine(file.Folder.FullName, "tom.token");
        var acceptedTokens = Path.Combine(file.Folder.FullName, "tokens");
        await File.WriteAllTextAsync(tokenFile, $"{token}\n");
        await File.WriteAllTextAsync(acceptedTokens, $"operator tom {tokenHash}\n");
        await using var tls = new ClusterTls();
        await using var cluster = await ProcessCluster.StartAsync(1, tls, "-auth-tokens", acceptedTokens);
        var keyLine = (await File.ReadAllLinesAsync(tls.OperatorFiles.Key))[1];

        foreach (var credentials in new[] { tls.CliArguments, ["--ca", tls.CaFile, "--token-file", tokenFile] })
        {
            var run = await InProcessCli.RunAsync([.. file.GetArguments(cluster.Nodes), .. credentials]);

            run.Output.Should().Contain("metrics/node-1").And.NotContain("missing");
            string.Concat(file.Read().Values).Should().NotContainAny(token, tokenHash, keyLine);
            File.Delete(file.FullPath);
        }

        // The token must not reach a server whose certificate is from another authority.
        await using var otherAuthority = TestAuthority.Create();
        var refused = await InProcessCli.RunAsync(
        [
            .. file.GetArguments(cluster.Nodes),
            "--ca", otherAuthority.CertificatePath, "--token-file", tokenFile, "--timeout", "5s",
        ]);

        refused.Output.Should().Match("*missing metrics/address-1: *certificate*");
    }
}
