using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>Restores a backup of one cluster into another.</summary>
[Collection(SharedCluster.Name)]
public sealed class RestoreCommandTests(ClusterFixture cluster) : IAsyncLifetime
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-restore-").FullName;

    private string BackupPath => Path.Combine(directory, "backup.jsonl");

    public async Task InitializeAsync() => (await cluster.RunAsync("backup", BackupPath)).ExitCode.Should().Be(0);

    public Task DisposeAsync()
    {
        Directory.Delete(directory, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Restore_IntoAClusterThatIsNotNew_IsRefused()
    {
        GoldenOutput.ShouldEqual("restore-used", MaskDirectory(await cluster.RunAsync("restore", BackupPath, "--yes")), cluster);
        (await cluster.RunAsync("scheduling")).Output.Trim().Should().Be("Nothing is paused and the cluster is not frozen.");
    }

    [Fact]
    public async Task Restore_OfAMissingOrTruncatedFile_Fails()
    {
        var missingFile = Path.Combine(directory, "none.jsonl");
        var truncatedFile = Path.Combine(directory, "cut.jsonl");
        await File.WriteAllBytesAsync(truncatedFile, (await File.ReadAllBytesAsync(BackupPath))[..500]);

        (await cluster.RunAsync("restore", missingFile, "--yes")).ExitCode.Should().Be((int)ExitCode.WrongUsage);
        (await cluster.RunAsync("restore", truncatedFile, "--yes")).ExitCode.Should().Be((int)ExitCode.No);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task CheckAndRestore_OfABackupWithBomAndCrLf_BothSucceed()
    {
        await using var newCluster = await ProcessCluster.StartLightweightAsync(1, "-cluster-id", "9");
        await File.WriteAllTextAsync(BackupPath, "\ufeff" + (await File.ReadAllTextAsync(BackupPath)).TrimEnd().ReplaceLineEndings("\r\n"));

        (await InProcessCli.RunAsync("backup", "check", BackupPath)).ExitCode.Should().Be(0);
        var restore = await RunAsync(newCluster.Nodes[0].Addresses.Grpc, "restore", BackupPath, "--yes");

        restore.ExitCode.Should().Be(0, restore.Errors);
        (await newCluster.Nodes[0].GetCollectionNamesAsync()).Should().Contain("docs");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_IntoAClusterWithPools_ReplacesThem_AndSaysSo()
    {
        await using var newCluster = await ProcessCluster.StartLightweightAsync(1, "-cluster-id", "9");
        var address = newCluster.Nodes[0].Addresses.Grpc;
        (await RunAsync(address, "pools", "add", "large", "w4.test:9191")).ExitCode.Should().Be(0);

        var restore = await RunAsync(address, "restore", BackupPath, "--yes");

        restore.Errors.Should().Contain("with 0 members, replace those of this cluster, with 1 member");
        (await RunAsync(address, "pools")).Output.Should().Contain("default").And.NotContain("large");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_IntoANewCluster_KeepsTheClusterFrozenUntilAnOperatorEndsTheFreeze()
    {
        await using var newCluster = await ProcessCluster.StartAsync(3, "-cluster-id", "9");
        var address = string.Join(',', newCluster.Nodes.Select(node => node.Addresses.Grpc));
        var backupBytes = await File.ReadAllBytesAsync(BackupPath);

        GoldenOutput.ShouldEqual("restore-dry-run", MaskDirectory(await RunAsync(address, "restore", BackupPath, "--dry-run")), cluster);
        GoldenOutput.ShouldEqual("restore-json", MaskDirectory(await RunAsync(address, "restore", BackupPath, "--dry-run", "-o", "json")), cluster);
        GoldenOutput.ShouldEqual("restore-unconfirmed", MaskDirectory(await RunAsync(address, "restore", BackupPath)), cluster);
        (await CliProcess.RunAsync(backupBytes.AsMemory()[..^300], ["restore", "-", "--yes", "--address", address])).ToString()
            .Should().Contain("exit code 7").And.Contain("standard input");
        (await CliProcess.RunAsync(backupBytes, ["restore", "-", "--address", address])).ExitCode.Should().Be((int)ExitCode.NotConfirmed);
        GoldenOutput.ShouldEqual(
            "restore", await CliProcess.RunAsync(backupBytes, ["restore", "-", "--yes", "--reason", "tape 7", "--address", address]), cluster);

        (await newCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle("every node restored the same state");
        (await newCluster.Nodes[0].GetStateAsync()).GetProperty("clusterNumber").GetUInt64().Should().Be(9);
        (await SendHeartbeatAsync(newCluster, "1")).Message.Should().Be("[]");
        var prematureLeave = await RunAsync(address, "freeze", "leave", "--yes");
        GoldenOutput.ShouldEqual("freeze-leave-early", prematureLeave, cluster);
        await ReportShardMembershipAsync(newCluster);
        GoldenOutput.ShouldEqual("freeze-leave-unconfirmed", await RunAsync(address, "freeze", "leave"), cluster);
        GoldenOutput.ShouldEqual("freeze-leave", await RunAsync(address, "freeze", "leave", "--yes"), cluster);
        (await SendHeartbeatAsync(newCluster, "1")).Message.Should().StartWith("[{").And.Contain("\"collection\":\"docs\"");
        (await newCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_LeaderKilledMidway_CompletesWithTheSameStateOnAllNodes()
    {
        await using var newCluster = await ProcessCluster.StartAsync(3, "-cluster-id", "9");
        var address = string.Join(',', newCluster.Nodes.Select(node => node.Addresses.Grpc));
        var leader = await newCluster.GetLeaderAsync();
        var initialRevision = (await newCluster.Nodes[0].GetStateAsync()).GetProperty("revision").GetInt64();
        using var restoreProcess = CliProcess.Start("restore", BackupPath, "--yes", "-o", "json", "--address", address);
        restoreProcess.StandardInput.Close();
        var output = restoreProcess.StandardOutput.ReadToEndAsync();
        var errors = restoreProcess.StandardError.ReadToEndAsync();

        // Kill the leader once the restore has begun. By then, the command may be sending the backup or finishing.
        await Eventually.TrueAsync(
            async () => (await newCluster.Nodes[0].GetStateAsync()).GetProperty("revision").GetInt64() > initialRevision || restoreProcess.HasExited,
            () => "the restore should begin");
        await leader.KillAsync();
        await restoreProcess.WaitForExitAsync();
        leader.Start();
        await newCluster.WaitUntilReadyAsync();

        restoreProcess.ExitCode.Should().Be(0, await errors);
        using var json = JsonDocument.Parse(await output);
        json.RootElement.GetProperty("restored").GetProperty("shards").GetInt32().Should().Be(4);
        (await newCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        await newCluster.Nodes[0].KillAsync();
        newCluster.Nodes[0].Start();
        await newCluster.WaitUntilReadyAsync();
        (await newCluster.GetStateHashesAsync()).Distinct().Should().ContainSingle("a restarted node reaches the same state");
    }

    private static Task<CliRun> RunAsync(string address, params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", address]);

    private static async Task<HeartbeatResponse> SendHeartbeatAsync(ProcessCluster target, string workerId) =>
        await target.Nodes[0].Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = workerId });

    // Sends a membership report from the leader of each shard.
    private static async Task ReportShardMembershipAsync(ProcessCluster target)
    {
        var status = await target.Nodes[0].Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });
        foreach (var shard in status.Shards)
        {
            var heartbeat = new HeartbeatRequest { WorkerId = $"{shard.Replicas[0]}" };
            heartbeat.ShardMembership.Add(new ShardMembershipInfo { ShardId = shard.ShardId, NodeIds = { shard.Replicas } });
            await target.Nodes[0].Client.HeartbeatAsync(heartbeat);
        }
    }

    private CliRun MaskDirectory(CliRun run) => run with
    {
        Output = run.Output.Replace(directory, "<directory>", StringComparison.Ordinal),
        Errors = run.Errors.Replace(directory, "<directory>", StringComparison.Ordinal),
    };
}
