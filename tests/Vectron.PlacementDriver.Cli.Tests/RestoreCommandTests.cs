using System.Text.Json;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Restores a backup of one cluster into another, with real processes.</summary>
[Collection(ClusterScene.Name)]
public sealed class RestoreCommandTests(ClusterFixture cluster) : IAsyncLifetime
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-restore-").FullName;

    private string Backup => Path.Combine(directory, "backup.jsonl");

    public async Task InitializeAsync() => (await cluster.RunAsync("backup", Backup)).ExitCode.Should().Be(0);

    public Task DisposeAsync()
    {
        Directory.Delete(directory, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Restore_IntoAClusterThatIsNotNew_IsRefused()
    {
        GoldenOutput.ShouldEqual("restore-used", MaskDirectory(await cluster.RunAsync("restore", Backup, "--yes")), cluster);
        (await cluster.RunAsync("scheduling")).Output.Trim().Should().Be("Nothing is paused and the cluster is not frozen.");
    }

    [Fact]
    public async Task Restore_OfAMissingOrTruncatedFile_Fails()
    {
        var missingFile = Path.Combine(directory, "none.jsonl");
        var truncatedFile = Path.Combine(directory, "cut.jsonl");
        await File.WriteAllBytesAsync(truncatedFile, (await File.ReadAllBytesAsync(Backup))[..500]);

        (await cluster.RunAsync("restore", missingFile, "--yes")).ExitCode.Should().Be((int)ExitCode.WrongUsage);
        (await cluster.RunAsync("restore", truncatedFile, "--yes")).ExitCode.Should().Be((int)ExitCode.No);
    }

    [Fact]
    public async Task Restore_OfABackupThatAnEditorSaved_AcceptsWhatTheCheckAccepts()
    {
        await using var newCluster = await ProcessCluster.StartAsync(1, "-cluster-id", "9");
        await File.WriteAllTextAsync(Backup, "\ufeff" + (await File.ReadAllTextAsync(Backup)).TrimEnd().ReplaceLineEndings("\r\n"));

        (await InProcess.RunAsync("backup", "check", Backup)).ExitCode.Should().Be(0);
        var restore = await RunAsync(newCluster.Nodes[0].Addresses.Grpc, "restore", Backup, "--yes");

        restore.ExitCode.Should().Be(0, restore.Errors);
        (await newCluster.Nodes[0].CollectionsAsync()).Should().Contain("docs");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_IntoANewCluster_StaysFrozenUntilFreezeLeave()
    {
        await using var newCluster = await ProcessCluster.StartAsync(3, "-cluster-id", "9");
        var address = string.Join(',', newCluster.Nodes.Select(node => node.Addresses.Grpc));
        var bytes = await File.ReadAllBytesAsync(Backup);

        GoldenOutput.ShouldEqual("restore-dry-run", MaskDirectory(await RunAsync(address, "restore", Backup, "--dry-run")), cluster);
        GoldenOutput.ShouldEqual("restore-json", MaskDirectory(await RunAsync(address, "restore", Backup, "--dry-run", "-o", "json")), cluster);
        GoldenOutput.ShouldEqual("restore-unconfirmed", MaskDirectory(await RunAsync(address, "restore", Backup)), cluster);
        (await CliProcess.RunAsync(bytes.AsMemory()[..^300], ["restore", "-", "--yes", "--address", address])).ToString()
            .Should().Contain("exit code 7").And.Contain("standard input");
        (await CliProcess.RunAsync(bytes, ["restore", "-", "--address", address])).ExitCode.Should().Be((int)ExitCode.NotConfirmed);
        GoldenOutput.ShouldEqual(
            "restore", await CliProcess.RunAsync(bytes, ["restore", "-", "--yes", "--reason", "tape 7", "--address", address]), cluster);

        (await newCluster.StateHashesAsync()).Distinct().Should().ContainSingle("every node restored the same state");
        (await newCluster.Nodes[0].StateAsync()).GetProperty("clusterNumber").GetUInt64().Should().Be(9);
        (await SendHeartbeatAsync(newCluster, "1")).Message.Should().Be("[]");
        var waiting = await RunAsync(address, "freeze", "leave", "--yes");
        GoldenOutput.ShouldEqual("freeze-leave-early", waiting, cluster);
        await ReportMembersAsync(newCluster);
        GoldenOutput.ShouldEqual("freeze-leave-unconfirmed", await RunAsync(address, "freeze", "leave"), cluster);
        GoldenOutput.ShouldEqual("freeze-leave", await RunAsync(address, "freeze", "leave", "--yes"), cluster);
        (await SendHeartbeatAsync(newCluster, "1")).Message.Should().StartWith("[{").And.Contain("\"collection\":\"docs\"");
        (await newCluster.StateHashesAsync()).Distinct().Should().ContainSingle();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_LeaderKilledMidway_CompletesWithTheSameStateOnAllNodes()
    {
        await using var newCluster = await ProcessCluster.StartAsync(3, "-cluster-id", "9");
        var address = string.Join(',', newCluster.Nodes.Select(node => node.Addresses.Grpc));
        var leader = await newCluster.LeaderAsync();
        using var restoring = CliProcess.Start("restore", Backup, "--yes", "-o", "json", "--address", address);
        restoring.StandardInput.Close();
        var output = restoring.StandardOutput.ReadToEndAsync();
        var errors = restoring.StandardError.ReadToEndAsync();

        // The kill may hit any phase of the restore: checking, sending or finishing.
        await Eventually.TrueAsync(
            async () => (await newCluster.Nodes[0].StateAsync()).GetProperty("revision").GetInt64() > 4 || restoring.HasExited,
            () => "the restore should begin");
        await leader.KillAsync();
        await restoring.WaitForExitAsync();
        leader.Start();
        await newCluster.WaitUntilReadyAsync();

        restoring.ExitCode.Should().Be(0, await errors);
        using var answer = JsonDocument.Parse(await output);
        answer.RootElement.GetProperty("restored").GetProperty("shards").GetInt32().Should().Be(4);
        (await newCluster.StateHashesAsync()).Distinct().Should().ContainSingle();
        await newCluster.Nodes[0].KillAsync();
        newCluster.Nodes[0].Start();
        await newCluster.WaitUntilReadyAsync();
        (await newCluster.StateHashesAsync()).Distinct().Should().ContainSingle("a restarted node reaches the same state");
    }

    private static Task<CliRun> RunAsync(string address, params string[] arguments) =>
        InProcess.RunAsync([.. arguments, "--address", address]);

    private static async Task<HeartbeatResponse> SendHeartbeatAsync(ProcessCluster target, string worker) =>
        await target.Nodes[0].Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker });

    // Sends a membership report from the leader of each shard.
    private static async Task ReportMembersAsync(ProcessCluster target)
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
