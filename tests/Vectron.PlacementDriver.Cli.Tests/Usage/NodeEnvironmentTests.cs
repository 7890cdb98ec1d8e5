using System.Diagnostics;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Usage;

/// <summary>
/// In a node's container, the CLI inherits the node's certificate. The CLI also needs an operator's token, as
/// <c>docs/reference/access.md</c> describes.
/// </summary>
public sealed class NodeEnvironmentTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Status_WithTheNodesCertificate_IsAllowedOnlyWithAnOperatorsToken()
    {
        await using var authority = TestAuthority.Create();
        var addresses = new NodeAddresses($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}");
        var (certificatePath, keyPath) = authority.IssueCertificateFiles("node", "vectron://1/peer/1");
        var operatorCertificate = authority.IssueCertificate("vectron://1/operator/anna");
        authority.WriteFile("tom.token", "a-token-that-is-long-enough-for-a-test\n");
        authority.WriteFile("tokens", $"operator tom {Convert.ToHexStringLower(SHA256.HashData("a-token-that-is-long-enough-for-a-test"u8))}\n");
        await using var node = new DriverProcess(
            1,
            addresses,
            [
                "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, "-data-dir", GetPath("data"),
                "-tls-cert", certificatePath, "-tls-key", keyPath, "-tls-ca", authority.CertificatePath, "-auth-tokens", GetPath("tokens"),
            ],
            createTlsHandler: () => authority.CreateHttpHandler(operatorCertificate));
        node.Start();
        await node.WaitUntilReadyAsync();

        // Exit code 6 means that the caller is not authenticated or lacks permission.
        (await GetStatusExitCodeAsync(tokenFile: null)).Should().Be(6);
        (await GetStatusExitCodeAsync(GetPath("tom.token"))).Should().Be(0);

        string GetPath(string name) => Path.Combine(authority.Directory, name);

        async Task<int> GetStatusExitCodeAsync(string? tokenFile)
        {
            using var cli = Process.Start(new ProcessStartInfo(CliProcess.LauncherPath, [CliProcess.ProgramPath, "status", "--address", addresses.Grpc, "--timeout", "1m"])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["VECTRON_PD_TLS_CA"] = authority.CertificatePath,
                    ["VECTRON_PD_TLS_CERT"] = certificatePath,
                    ["VECTRON_PD_TLS_KEY"] = keyPath,
                    ["VECTRON_PD_TOKEN_FILE"] = tokenFile,
                },
            })!;
            await Task.WhenAll(cli.StandardOutput.ReadToEndAsync(), cli.StandardError.ReadToEndAsync(), cli.WaitForExitAsync());
            return cli.ExitCode;
        }
    }
}
