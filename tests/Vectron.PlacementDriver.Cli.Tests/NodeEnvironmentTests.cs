using System.Diagnostics;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// In a node's container, the command line inherits the node's certificate. It also needs an operator's token, as
/// <c>docs/security.md</c> describes.
/// </summary>
public sealed class NodeEnvironmentTests
{
    [Fact]
    public async Task Status_WithTheNodesCertificate_IsAllowedOnlyWithAnOperatorsToken()
    {
        await using var authority = TestAuthority.Create();
        var addresses = new NodeAddresses($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}");
        var (certificate, key) = authority.Issue("node", "vectron://1/peer/1");
        var anna = authority.Sign("vectron://1/operator/anna");
        authority.Write("tom.token", "a-token-that-is-long-enough-for-a-test\n");
        authority.Write("tokens", $"operator tom {Convert.ToHexStringLower(SHA256.HashData("a-token-that-is-long-enough-for-a-test"u8))}\n");
        await using var node = new DriverProcess(
            1,
            addresses,
            [
                "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, "-data-dir", PathOf("data"),
                "-tls-cert", certificate, "-tls-key", key, "-tls-ca", authority.File, "-auth-tokens", PathOf("tokens"),
            ],
            secure: () => authority.Handler(anna));
        node.Start();
        await node.WaitUntilReadyAsync();

        (await StatusAsync(tokenFile: null)).Should().Be(6);
        (await StatusAsync(PathOf("tom.token"))).Should().Be(0);

        string PathOf(string name) => Path.Combine(authority.Directory, name);

        async Task<int> StatusAsync(string? tokenFile)
        {
            using var cli = Process.Start(new ProcessStartInfo(CliProcess.Host, [CliProcess.Program, "status", "--address", addresses.Grpc, "--timeout", "1m"])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["VECTRON_PD_TLS_CA"] = authority.File,
                    ["VECTRON_PD_TLS_CERT"] = certificate,
                    ["VECTRON_PD_TLS_KEY"] = key,
                    ["VECTRON_PD_TOKEN_FILE"] = tokenFile,
                },
            })!;
            await Task.WhenAll(cli.StandardOutput.ReadToEndAsync(), cli.StandardError.ReadToEndAsync(), cli.WaitForExitAsync());
            return cli.ExitCode;
        }
    }
}
