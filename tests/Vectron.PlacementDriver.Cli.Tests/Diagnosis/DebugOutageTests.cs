using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests <c>debug</c> during outages, and with TLS.</summary>
[Trait("Category", "Long")]
public sealed class DebugOutageTests : IDisposable
{
    private readonly DebugFile file = new();

    public void Dispose() => file.Dispose();

    [LinuxFact("sends signals")]
    public async Task WithoutAMajority_TheLastNodesStateIsSaved_AndWhatIsMissingIsListed()
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        await cluster.EnrollWorkerAsync(cluster.Nodes[2]);
        await cluster.Nodes[0].KillAsync();
        cluster.Nodes[1].SendSignal(Signals.Stop);

        var run = await InProcessCli.RunAsync(file.GetArguments(cluster.Nodes));

        run.ExitCode.Should().Be(0, run.ToString());
        var entries = file.Read();
        entries.Should().ContainKeys(DebugFile.Reports.Select(name => $"{name}.txt").Append("metrics/node-3.txt"));
        entries["status.txt"].Should().Contain("unavailable");
        entries["workers.json"].Should().Contain("raftAddress");
        entries["README.txt"].Should().ContainAll("missing metrics/node-1", "missing metrics/node-2", "outdated");

        file.Folder.GetFiles().Single().Delete();
        await Task.WhenAll(cluster.Nodes.Skip(1).Select(node => node.KillAsync()));
        run = await InProcessCli.RunAsync([.. file.GetArguments(cluster.Nodes), "--timeout", "1s"]);

        run.ExitCode.Should().Be((int)ExitCode.Unreachable);
        file.Read().Keys.Should().BeEquivalentTo("README.txt", "versions.txt");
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
