using System.Diagnostics;
using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;
using TestAuthority = Vectron.PlacementDriver.Testing.TestAuthority;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// Runs the commands in <c>docs/operate/backups.md</c>. They restore a scheduled backup of a cluster that uses TLS
/// into a new cluster.
/// </summary>
public sealed partial class ScheduledBackupTests : IAsyncLifetime
{
    private readonly TestAuthority authority = TestAuthority.Create();

    private string BackupDirectory => Path.Combine(authority.Directory, "backups");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [LinuxFact("runs a shell script")]
    [Trait("Category", "Long")]
    public async Task DocumentedCommands_RestoreAScheduledBackupIntoAWorkingCluster()
    {
        var manual = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "backups.md"));
        var scripts = ShellBlockPattern().Matches(manual).Select(match => match.Groups[1].Value).ToArray();
        scripts.Should().HaveCount(2);
        await using (var oldNode = await StartNodeAsync("old"))
        {
            using var channel = ConnectAsWorker(oldNode);
            var worker = new PlacementService.PlacementServiceClient(channel);
            _ = await worker.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "localhost:9190", RaftAddress = "localhost:9191" });
            _ = await worker.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });

            // The oldest file must lack something, or no other would count as newer.
            await Eventually.TrueAsync(() => Task.FromResult(ListBackups().Length > 0), () => oldNode.Output);
            _ = await oldNode.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
            _ = await SendHeartbeatAsync(oldNode);

            // Wait for two new files, because the first may have been started before the collection was created.
            var earlierBackups = ListBackups();
            await Eventually.TrueAsync(() => Task.FromResult(ListBackups().Except(earlierBackups).Count() >= 2), () => oldNode.Output);
        }

        var oldClusterBackups = ListBackups();
        await using var newNode = await StartNodeAsync("new");
        var oldest = oldClusterBackups.MinBy(File.GetLastWriteTimeUtc);
        (await RunScriptAsync($"vectron-pd restore '{oldest}' --dry-run", newNode)).Errors
            .Should().Contain("the node has a newer backup of this cluster");
        var restore = await RunScriptAsync(scripts[0], newNode);
        restore.Errors.Should().NotContain("newer backup");
        restore.ExitCode.Should().Be(0, restore.ToString());
        (await SendHeartbeatAsync(newNode)).Message.Should().Be("[]", "the cluster is frozen");
        var unfreeze = await RunScriptAsync(scripts[1], newNode);
        unfreeze.ExitCode.Should().Be(0, unfreeze.ToString());

        (await SendHeartbeatAsync(newNode)).Message.Should().Contain("\"collection\":\"docs\"");
        (await newNode.Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "a" })).GrpcAddress.Should().Be("localhost:9190");
        await Eventually.TrueAsync(() => Task.FromResult(ListBackups().Except(oldClusterBackups).Any()), () => newNode.Output);
        ListBackups().Should().Contain(oldClusterBackups);
    }

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ShellBlockPattern();

    private string[] ListBackups() => Directory.Exists(BackupDirectory) ? Directory.GetFiles(BackupDirectory, "*.jsonl") : [];

    private GrpcChannel ConnectAsWorker(DriverProcess node) => GrpcChannel.ForAddress(
        $"https://{node.Addresses.Grpc}",
        new GrpcChannelOptions { HttpHandler = authority.CreateHttpHandler(authority.IssueCertificate("vectron://1/worker/localhost:9191")), DisposeHttpClient = true });

    private async Task<HeartbeatResponse> SendHeartbeatAsync(DriverProcess node)
    {
        using var channel = ConnectAsWorker(node);
        return await new PlacementService.PlacementServiceClient(channel).HeartbeatAsync(new HeartbeatRequest
        {
            WorkerId = "1",
            RunningShards = { 1 },
            ShardLeaderInfo = { new ShardLeaderInfo { ShardId = 1, LeaderId = 1 } },
            ShardMembership = { new ShardMembershipInfo { ShardId = 1, ConfigChangeId = 1, NodeIds = { 1 } } },
            ShardProgress = { new ShardProgressInfo { ShardId = 1, AppliedIndex = 5, ShardEpoch = 1 } },
        });
    }

    private async Task<DriverProcess> StartNodeAsync(string dataDirectoryName)
    {
        var addresses = new NodeAddresses($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}");
        var (certificate, key) = authority.IssueCertificateFiles("node", "vectron://1/peer/1");
        var operatorCertificate = authority.IssueCertificate("vectron://1/operator/anna");
        var node = new DriverProcess(
            1,
            addresses,
            [
                "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http,
                "-data-dir", Path.Combine(authority.Directory, dataDirectoryName), "-tls-cert", certificate, "-tls-key", key, "-tls-ca", authority.CertificatePath,
                "-shards-per-collection", "1", "-replication-factor", "1", "-unhealthy-after", "10m",
                "-backup-dir", BackupDirectory, "-backup-interval", "1s", "-first-shard-id", "1",
            ],
            createTlsHandler: () => authority.CreateHttpHandler(operatorCertificate))
        {
            UsesProductDefaults = true,
        };
        try
        {
            node.Start();
            await node.WaitUntilReadyAsync();

            // The initial settings take effect once the cluster has its id.
            await Eventually.TrueAsync(
                async () => (await node.ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).ClusterUid.Length > 0, () => node.Output);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    private async Task<CliRun> RunScriptAsync(string script, DriverProcess node)
    {
        var (certificate, key) = authority.IssueCertificateFiles("anna", "vectron://1/operator/anna");
        using var shell = Process.Start(new ProcessStartInfo(
            "bash", ["-ec", $"vectron-pd() {{ \"$HOST\" \"$CLI\" \"$@\"; }}\n{script}"])
        {
            WorkingDirectory = BackupDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["HOST"] = CliProcess.LauncherPath,
                ["CLI"] = CliProcess.ProgramPath,
                ["VECTRON_PD_ADDRESS"] = node.Addresses.Grpc,
                ["VECTRON_PD_TLS_CA"] = authority.CertificatePath,
                ["VECTRON_PD_TLS_CERT"] = certificate,
                ["VECTRON_PD_TLS_KEY"] = key,
            },
        })!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        return new CliRun(shell.ExitCode, await output, await errors);
    }
}
