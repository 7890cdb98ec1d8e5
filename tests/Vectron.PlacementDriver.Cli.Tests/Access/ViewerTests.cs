using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Access;

/// <summary>Runs the commands that a viewer is made for, against real nodes, because some call each of them.</summary>
[Trait("Category", "Long")]
public sealed class ViewerTests
{
    [Fact]
    public async Task Viewer_RunsTheCommandsThatRead_AndTakesNoBackup()
    {
        await using var cluster =
            SecureCluster.Start(flags: ["-election-timeout-min", "4s", "-election-timeout-max", "6s"]);
        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        var (certificate, key) = cluster.Authority.IssueCertificateFiles("eve", "vectron://7/viewer/eve");
        string[] options =
        [
            "--address", cluster.Nodes[0].Addresses.Grpc, "--timeout", "1m",
            "--ca", cluster.Authority.CertificatePath, "--cert", certificate, "--key", key,
        ];
        string[] lines =
        [
            "status", "doctor", "members", "workers", "collections", "plan", "moves", "history", "scheduling",
            "settings get", "settings history", "verify",
        ];
        foreach (var line in lines)
        {
            var run = await InProcessCli.RunAsync([.. line.Split(' '), .. options]);

            // A cluster without workers is not healthy.
            ((ExitCode)run.ExitCode).Should().BeOneOf([ExitCode.Done, ExitCode.No], $"{line}: {run}");
            $"{run}".Should().NotContain("may not call");
        }

        var backup = await InProcessCli.RunAsync(
            ["backup", Path.Combine(cluster.Authority.Directory, "backup.jsonl"), .. options]);
        backup.ExitCode.Should().Be((int)ExitCode.Forbidden);
    }
}
