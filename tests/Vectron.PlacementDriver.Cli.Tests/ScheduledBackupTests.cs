using System.Diagnostics;
using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// Runs the commands of <c>docs/backups.md</c>, which restore a scheduled backup of a TLS cluster into a new cluster.
/// </summary>
public sealed partial class ScheduledBackupTests : IAsyncLifetime
{
    private readonly TestAuthority authority = TestAuthority.Create();

    private string Backups => Path.Combine(authority.Directory, "backups");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await authority.DisposeAsync();

    [Fact]
    [Trait("Category", "Long")]
    public async Task Manual_RestoresAScheduledBackupIntoAWorkingCluster()
    {
        var manual = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "backups.md"));
        var scripts = Script().Matches(manual).Select(match => match.Groups[1].Value).ToArray();
        scripts.Should().HaveCount(2);
        await using (var old = await StartAsync("old"))
        {
            using var channel = ConnectAsWorker(old);
            var worker = new PlacementService.PlacementServiceClient(channel);
            _ = await worker.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "localhost:9190", RaftAddress = "localhost:9191" });
            _ = await worker.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
            _ = await old.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
            _ = await BeatAsync(old);

            // Wait for two new files, because the first may have been started before the collection was created.
            var known = ListBackups();
            await Eventually.TrueAsync(() => Task.FromResult(ListBackups().Except(known).Count() >= 2), () => old.Output);
        }

        var saved = ListBackups();
        await using var fresh = await StartAsync("new");
        var restore = await RunAsync(scripts[0], fresh);
        restore.ExitCode.Should().Be(0, restore.ToString());
        (await BeatAsync(fresh)).Message.Should().Be("[]", "the cluster is frozen");
        var leave = await RunAsync(scripts[1], fresh);
        leave.ExitCode.Should().Be(0, leave.ToString());

        (await BeatAsync(fresh)).Message.Should().Contain("\"collection\":\"docs\"");
        (await fresh.Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = "a" })).GrpcAddress.Should().Be("localhost:9190");
        await Eventually.TrueAsync(() => Task.FromResult(ListBackups().Except(saved).Any()), () => fresh.Output);
        ListBackups().Should().Contain(saved);
    }

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Script();

    private string[] ListBackups() => Directory.Exists(Backups) ? Directory.GetFiles(Backups, "*.jsonl") : [];

    private GrpcChannel ConnectAsWorker(DriverProcess node) => GrpcChannel.ForAddress(
        $"https://{node.Addresses.Grpc}",
        new GrpcChannelOptions { HttpHandler = authority.Handler(authority.Sign("vectron://1/worker/localhost:9191")), DisposeHttpClient = true });

    private async Task<HeartbeatResponse> BeatAsync(DriverProcess node)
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

    private async Task<DriverProcess> StartAsync(string name)
    {
        var addresses = new NodeAddresses($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}");
        var (certificate, key) = authority.Issue("node", "vectron://1/peer/1");
        var anna = authority.Sign("vectron://1/operator/anna");
        var node = new DriverProcess(
            1,
            addresses,
            [
                "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http,
                "-data-dir", Path.Combine(authority.Directory, name), "-tls-cert", certificate, "-tls-key", key, "-tls-ca", authority.File,
                "-shards-per-collection", "1", "-replication-factor", "1", "-unhealthy-after", "10m",
                "-backup-dir", Backups, "-backup-interval", "1s",
            ],
            secure: () => authority.Handler(anna));
        try
        {
            node.Start();
            await node.WaitUntilReadyAsync();

            // The initial settings take effect once the cluster has its id.
            await Eventually.TrueAsync(
                async () => (await node.Operator.GetClusterStatusAsync(new GetClusterStatusRequest())).ClusterUid.Length > 0, () => node.Output);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    private async Task<CliRun> RunAsync(string script, DriverProcess node)
    {
        var (certificate, key) = authority.Issue("anna", "vectron://1/operator/anna");
        using var shell = Process.Start(new ProcessStartInfo(
            "bash", ["-ec", $"vectron-pd() {{ \"$HOST\" \"$CLI\" \"$@\"; }}\n{script}"])
        {
            WorkingDirectory = Backups,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["HOST"] = CliProcess.Host,
                ["CLI"] = CliProcess.Program,
                ["VECTRON_PD_ADDRESS"] = node.Addresses.Grpc,
                ["VECTRON_PD_TLS_CA"] = authority.File,
                ["VECTRON_PD_TLS_CERT"] = certificate,
                ["VECTRON_PD_TLS_KEY"] = key,
            },
        })!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        return new CliRun(shell.ExitCode, await output, await errors);
    }
}
