using System.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>A node runs under a bare user number, which has neither a passwd entry nor a home directory.</summary>
[Trait("Category", "Long")]
public sealed class BareUserTests
{
    // In its own user namespace, the process sees that number, but keeps its access to the test's files.
    private static readonly string[] AsBareUser = ["--user", "--map-user=54321", "env", "-u", "HOME"];

    [SkippableFact]
    public async Task Node_WithTls_Serves()
    {
        Skip.IfNot(OperatingSystem.IsLinux() && await CanUseNamespacesAsync(), "needs Linux's user namespaces");
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
        var web = $"localhost:{FreePorts.Take()}";
        using var node = Process.Start(
            "unshare",
            [
                .. AsBareUser, TestedPrograms.GetLauncher(TestedPrograms.Server), TestedPrograms.Server,
                "-grpc-addr", $"localhost:{FreePorts.Take()}", "-raft-addr", $"localhost:{FreePorts.Take()}",
                "-http-addr", web, "-data-dir", Path.Combine(authority.Directory, "data"), "-log-level", "error",
                "-tls-cert", certificate, "-tls-key", key, "-tls-ca", authority.CertificatePath,
            ]);
        try
        {
            using var client = new HttpClient(authority.CreateHttpHandler(clientCertificate: null));
            var readiness = new Uri($"https://{web}/readyz");
            await Eventually.TrueAsync(
                async () => node.HasExited || await client.GetStringAsync(readiness) == "ready\n",
                () => "the node should become ready");

            node.HasExited.Should().BeFalse();
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync();
        }
    }

    private static async Task<bool> CanUseNamespacesAsync()
    {
        using var probe = Process.Start("env", ["unshare", .. AsBareUser, "true"]);
        await probe.WaitForExitAsync();
        return probe.ExitCode == 0;
    }
}
